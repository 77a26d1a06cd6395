import Escaping
import Estate
package import Systems

/// Decides what belongs to a console user who is limited to some stacks.
///
/// A service belongs to the stack in its label. Its name does not tell, because `site_b_web` may be a service of `site`
/// or of `site_b`.
package struct StackScope: Sendable {
    package static let withheld = "(hidden, because it names another stack)"

    package let limit: StackLimit
    /// The user's stacks that are deployed.
    package let stacks: [String]
    /// All services of the estate, by full name.
    private let services: [String: ServiceStatus]
    /// The service of each route of the estate.
    private let routes: [String: String]
    private let allStacks: Set<String>

    package init(_ limit: StackLimit, services: [ServiceStatus], routes: [RouteStatus]) {
        self.limit = limit
        stacks = limit.deployedStacks(among: services)
        self.services = Dictionary(services.map { ($0.name, $0) }) { first, _ in first }
        self.routes = Dictionary(routes.map { ($0.host, $0.service) }) { first, _ in first }
        allStacks = Set(services.map(\.stack)).subtracting([""])
    }

    package func owns(service name: String) -> Bool { stack(ofService: name) != nil }

    func owns(route: String) -> Bool { routes[route].map { owns(service: $0) } ?? false }

    /// Returns the stack of a service, or nil unless it is one of the user's.
    func stack(ofService name: String) -> String? {
        services[name].flatMap { stacks.contains($0.stack) ? $0.stack : nil }
    }

    /// The Unix time before which records under a stack's name belong to an earlier stack.
    func start(of stack: String) -> Int { limit.stacks[stack]?.since ?? Int.max }

    var ownRoutes: [String] { routes.keys.filter { owns(route: $0) }.sorted() }

    // MARK: Requests

    /// Whether the user may run a command. A move is not allowed, because it takes along the services of other stacks
    /// that share a volume.
    package func allows(_ request: ConsoleCommandRequest, jobs: [JobStatus]) -> Bool {
        guard request.isAllowed, !limit.isReadOnly else { return false }
        let operands: [String] = Array(request.words.drop { $0 != "--" }.dropFirst())
        guard let subject = operands.first else { return false }
        if request.words.first == "rollback" {
            return stacks.contains(subject) && !services.values.contains { $0.stack == subject && $0.hold != nil }
        }
        // A held service waits for a replacement of data, which other stacks may share.
        let isOwn: Bool = owns(service: subject) && services[subject]?.hold == nil
        switch request.words.prefix(2).joined(separator: " ") {
        case "service restart", "service pause", "service resume":
            return isOwn && operands.count == 1
        case "service scale":
            let count: Int = Int(operands.last ?? "") ?? 0
            return isOwn && (1...100).contains(count)
        case "update --now", "update skip", "update back":
            // These commands also take a stack's name.
            return isOwn && (stacks.contains(subject) || !allStacks.contains(subject))
        case "jobs --run":
            return jobs.contains { $0.name == subject && owns(service: $0.service) }
        default:
            return false
        }
    }

    /// Returns the PromQL to run in place of a query, or nil unless it plots the traffic of the user's routes.
    package func trafficQuery(for query: String, seconds: Int) -> String? {
        let own: [[String]] = ownRoutes.map { RouteTraffic.queries(route: $0, seconds: seconds) }
        if own.contains(where: { $0.contains(query) }) { return query }
        let ofAllRoutes: [String] = RouteTraffic.queries(route: "", seconds: seconds)
        guard !own.isEmpty, let index = ofAllRoutes.firstIndex(of: query) else { return nil }
        return own.map { $0[index] }.joined(separator: " or ")
    }

    // MARK: Messages

    /// Returns a message about one of the user's own things, unless it also names something of another stack.
    package func screened(_ message: String) -> String {
        Self.words(of: message).contains { isForeign($0) } ? Self.withheld : message
    }

    static func words(of message: String) -> [String] { message.splitBytes(atAnyOf: " \t\n,:;=()[]`'\"") }

    private func isForeign(_ word: String) -> Bool {
        if routes[word] != nil { return !owns(route: word) }
        return word.splitBytes(at: "/").contains { isForeignName($0) }
    }

    /// Whether a name is a host name, stack, service, container, volume or network of another stack.
    private func isForeignName(_ word: String) -> Bool {
        let name: String = word.splitBytes(at: ".").joined(separator: ".")
        let served: [String] = routes.keys.filter { RouteKey($0).name == name }
        if !served.isEmpty { return !served.contains { owns(route: $0) } }
        let stem: String = name.bytes(before: ".")
        if services[stem] != nil { return !owns(service: stem) }
        let candidates: [String] = allStacks.filter { stem == $0 || stem.hasBytePrefix($0 + "_") }.sorted()
        // All candidates begin the same name, so the last one is the longest.
        return candidates.last.map { !stacks.contains($0) } ?? false
    }
}
