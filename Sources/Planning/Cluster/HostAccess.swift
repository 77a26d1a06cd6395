/// Hosts as plans and cluster steps reach them: sessions over SSH, or values in a test.
package protocol HostAccess: Sendable {
    /// Those that answer, in the order of the estate.
    var reachable: [String] { get }
    /// Why the others do not.
    var failures: [Failure] { get }
    func facts(of host: String) -> Facts?
    func run(_ command: Command, on host: String) async throws -> CommandResult
    /// The answer of the host's agent, over its root-only socket.
    func agent(_ request: AgentRequest, on host: String, within seconds: Double) async throws -> String
    func observe(_ resources: [Resource], on host: String) async throws -> [Observation]
    func apply(
        _ resource: Resource,
        _ change: Change,
        system: SystemName,
        on host: String,
        report: @escaping Reporter
    ) async throws
}

/// Takes lines about work that is under way.
package typealias Reporter = @Sendable (String) async -> Void

/// A request to the agent of a host, or to another receiver there.
package struct AgentRequest: Codable, Sendable, Equatable {
    package enum Receiver: String, Codable, Sendable {
        case agent
        /// The host's end of the session reads them as the agent does, which may not run yet.
        case database, ceph
        /// Docker's API, for reading.
        case docker
    }

    package var receiver: Receiver
    package var method: String
    /// With its query, such as `/v1/logs?service=site_web`.
    package var path: String
    package var body: String?

    package init(_ method: String, _ path: String, body: String? = nil, to receiver: Receiver = .agent) {
        self.receiver = receiver
        self.method = method
        self.path = path
        self.body = body
    }
}

/// The responses of several hosts, and one failure for each host that gave none.
package struct HostResults<Value: Sendable>: Sendable {
    package var byHost: [String: Value]
    package var failures: [Failure]
}

extension HostAccess {
    /// Runs a command that must succeed.
    ///
    /// - Parameter what: what has failed when it does not.
    @discardableResult
    package func run(_ command: Command, on host: String, _ what: String, next: String) async throws -> CommandResult {
        guard reachable.contains(host) else { throw Failure(.unreachable, what, host: host) }
        let result = try await run(command, on: host)
        guard result.succeeded else {
            throw Failure(.refused, what, host: host, words: Failure.tail(result.errors), next: next)
        }
        return result
    }

    /// Asks hosts at once.
    ///
    /// - Returns: results by host, and one failure for each host that gave none.
    package func each<Value: Sendable>(
        _ hosts: [String]? = nil,
        _ ask: @escaping @Sendable (String) async throws -> Value
    ) async -> HostResults<Value> {
        await withTaskGroup(of: (String, Result<Value, Failure>).self) { group in
            for host in hosts ?? reachable {
                group.addTask {
                    do { return (host, .success(try await ask(host))) } catch {
                        return (host, .failure(Failure.of(error, while: "asking it").on(host)))
                    }
                }
            }
            var values: [String: Value] = [:]
            var failures: [Failure] = []
            for await (host, result) in group {
                switch result {
                case .success(let value): values[host] = value
                case .failure(let failure): failures.append(failure)
                }
            }
            return HostResults(byHost: values, failures: failures.sorted { ($0.host ?? "") < ($1.host ?? "") })
        }
    }

    /// The same hosts without some of them.
    package func without(_ lost: Set<String>) -> any HostAccess {
        lost.isEmpty ? self : RemainingHosts(hosts: self, lost: lost)
    }
}

/// Hosts that are reached through others: what it does not do itself, those do.
package protocol HostsThroughOthers: HostAccess {
    var hosts: any HostAccess { get }
}

extension HostsThroughOthers {
    package var reachable: [String] { hosts.reachable }
    package var failures: [Failure] { hosts.failures }
    package func facts(of host: String) -> Facts? { hosts.facts(of: host) }
    package func run(_ command: Command, on host: String) async throws -> CommandResult {
        try await hosts.run(command, on: host)
    }
    package func agent(_ request: AgentRequest, on host: String, within seconds: Double) async throws -> String {
        try await hosts.agent(request, on: host, within: seconds)
    }
    package func observe(_ resources: [Resource], on host: String) async throws -> [Observation] {
        try await hosts.observe(resources, on: host)
    }
    package func apply(
        _ resource: Resource,
        _ change: Change,
        system: SystemName,
        on host: String,
        report: @escaping Reporter
    ) async throws {
        try await hosts.apply(resource, change, system: system, on: host, report: report)
    }
}

private struct RemainingHosts: HostsThroughOthers {
    let hosts: any HostAccess
    let lost: Set<String>

    var reachable: [String] { hosts.reachable.filter { !lost.contains($0) } }
}
