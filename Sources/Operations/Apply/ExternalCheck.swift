import Estate
import Planning
import Systems

/// Whether the networks, configs, secrets and volumes are there that stacks take from outside: Docker refuses the whole stack otherwise.
enum ExternalCheck {
    private static let question = Command(
        "sh",
        [
            "-c",
            """
            docker network ls --filter scope=swarm --format 'network {{.Name}}' &&
            docker config ls --format 'config {{.Name}}' && docker secret ls --format 'secret {{.Name}}'
            """,
        ]
    )

    /// By the names of the stacks that cannot be deployed.
    static func refusals(_ stacks: [Stack], _ hosts: any HostAccess) async -> [String: Failure] {
        let kinds = Set(stacks.flatMap(\.externals).map(\.kind))
        guard !kinds.isEmpty, let first = hosts.reachable.first else { return [:] }
        let manager = SwarmState.manager(among: hosts, seen: await SwarmState.read(hosts))
        // A Swarm that is yet to be formed has nothing.
        var there: [String] = []
        if let manager {
            guard let answer = try? await hosts.run(question, on: manager), answer.succeeded else { return [:] }
            there = answer.lines
        }
        if kinds.contains(.volume) {
            let listing = Command("docker", ["volume", "ls", "--format", "volume {{.Name}}"], timeout: 20)
            there += await hosts.each { try await hosts.run(listing, on: $0).lines }.byHost.values.joined()
        }
        return refusals(stacks, there: there, manager: manager ?? first)
    }

    /// - Parameter there: lines such as `network proxy`.
    static func refusals(_ stacks: [Stack], there: [String], manager: String) -> [String: Failure] {
        let made =
            stacks.flatMap(\.networks).map { "network \($0)" } + ["host", "bridge", "none"].map { "network \($0)" }
        let known = Set(there + made + stacks.flatMap(\.volumes).map { "volume \($0.name)" })
        return stacks.reduce(into: [:]) { refusals, stack in
            let known = known.union(stack.proxyNetworks.map { "network \($0)" })
            let missing = stack.externals.filter { !known.contains("\($0.kind.rawValue) \($0.name)") }
            guard let first = missing.first else { return }
            let names = missing.map { "the \($0.kind.rawValue) \($0.name)" }.joined(separator: ", ")
            refusals[stack.name] = Failure(
                .refused,
                "the stack \(stack.name) needs what is not there: \(names)",
                next: remedy(for: first, on: manager)
            )
        }
    }

    private static func remedy(for part: ExternalPart, on manager: String) -> String {
        switch part.kind {
        case .network:
            "remove it from the Compose file if it led to a proxy, which routes replace; else make it on \(manager): "
                + "docker network create --driver overlay --attachable \(part.name)"
        case .volume:
            "remove `external:` for a volume of the stack's own, or make it on \(manager): docker volume create --driver trivet \(part.name)"
        case .config, .secret:
            "write `file:` instead of `external:`, or make it on \(manager): docker \(part.kind.rawValue) create \(part.name) FILE"
        }
    }
}
