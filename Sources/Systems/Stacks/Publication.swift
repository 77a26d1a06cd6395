import EngineTypes
import Escaping
import Estate
import Planning

/// Decides which stacks are closed to strangers. The first visitor of a new application can often make themselves its
/// administrator. See docs/internals/security.md, "Unpublished stacks".
struct Publication: Sendable {
    /// A third-party application with data, whose entry does not say whether it is published.
    private struct Candidate {
        var stack: String
        /// The volumes that the application fills itself.
        var volumes: [String]
    }

    /// The routes that no guard of their own closes, by stack.
    private var openRoutes: [String: [String]] = [:]
    private var declared: [String: Bool] = [:]
    private var candidates: [Candidate] = []

    init() {}

    init(_ design: Design, rules: EdgeRules) {
        let estate = design.estate
        guard estate.isPublic else { return }
        for spec in estate.stacks {
            let open = spec.routes.filter { !estate.restricts($0.hostName) }.map(\.key.description)
                .filter { !rules.options(of: $0).isGuarded }
            openRoutes[spec.name] = open
            declared[spec.name] = spec.isPublished
            guard !open.isEmpty, spec.isPublished == nil, spec.from == nil,
                let stack = design.stacks.first(where: { $0.name == spec.name }), stack.isRecovered != true,
                stack.services.contains(where: { !estate.owns(image: $0.image) }),
                !stack.volumes.isEmpty || !stack.databases(in: estate).isEmpty
            else { continue }
            candidates.append(Candidate(stack: spec.name, volumes: stack.volumes.filter { $0.seed == nil }.map(\.name)))
        }
    }

    /// Whether the stack may be closed, so that it must wait for the rules.
    func mayClose(_ stack: String) -> Bool { declared[stack] == false || candidates.contains { $0.stack == stack } }

    var mayCloseAny: Bool { !candidates.isEmpty || declared.values.contains(false) }

    /// Returns the candidates that are not deployed, each with whether it has any data.
    ///
    /// - Parameter manager: a Swarm manager, or nil if the Swarm does not exist yet.
    func absentStacks(asking manager: String?, of hosts: any HostAccess) async throws -> [String: Bool] {
        guard !candidates.isEmpty else { return [:] }
        var deployed: Set<String> = []
        if let manager {
            deployed = Set(try await hosts.docker(on: manager).services().compactMap { $0.spec.labels?[Labels.stack] })
        }
        let absent = candidates.filter { !deployed.contains($0.stack) }
        guard !absent.isEmpty else { return [:] }
        let volumes = Set(await VolumeSeeding.volumes(on: hosts).values.joined())
        return absent.reduce(into: [:]) { $0[$1.stack] = $1.volumes.contains(where: volumes.contains) }
    }

    /// Returns the rules with the open routes of all unpublished stacks closed.
    ///
    /// - Parameter absent: the result of ``absentStacks(asking:of:)``.
    func closing(_ rules: EdgeRules, stored: StoredRules, absent: [String: Bool]) -> EdgeRules {
        var rules = rules
        for (stack, routes) in openRoutes where isClosed(stack, stored: stored, hasData: absent[stack]) {
            for route in routes {
                rules.routes[route, default: RouteOptions()].login = []
                rules.routes[route]?.isUnpublished = true
            }
        }
        return rules
    }

    /// A stack that was closed stays so until its entry says otherwise, even if it was removed in between.
    private func isClosed(_ stack: String, stored: StoredRules, hasData: Bool?) -> Bool {
        if let isPublished = declared[stack] { return !isPublished }
        func isOwn(_ service: String) -> Bool { service.hasBytePrefix("\(stack)_") }
        var earlier = stored.services.filter { isOwn($0.value) }.keys.map(stored.rules.options(of:))
        if hasData != nil { earlier += stored.retired.filter { isOwn($0.key) }.values.flatMap(\.values) }
        return hasData == false || earlier.contains { $0.isUnpublished == true }
    }
}
