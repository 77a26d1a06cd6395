import AgentAPI
package import Estate
import Hosts
import Planning
package import Platform
package import Systems
import Timeouts
import Workspace

/// Questions to the estate, answered by whichever agent answers first.
package struct EstateClient: Workflow {
    package let context: OperationContext

    package init(_ context: OperationContext) { self.context = context }

    /// - Parameter seconds: for the whole of it, however many hosts are asked.
    package func get<Value: Decodable & Sendable>(
        _ route: AgentRoute<NoContent, Value>,
        within seconds: Double = 10
    ) async throws -> Value {
        let hosts = try workspace.draft().hosts
        return try await withDeadline(seconds: seconds) {
            try await connections.withFastest(hosts) {
                try await $0.get(route, within: seconds)
            }
        } onExpiry: {
            Failure(
                .timeout,
                "no host answered within \(Int(TimeoutFactor.stretch(seconds))) s",
                next: "look at the hosts' load, then run the same command again"
            )
        }
    }

    /// The whole estate, as those see it who see most of it.
    package func status() async throws -> EstateStatus {
        let first = try await get(StatusAPI.estate)
        guard first.isPartial else { return first }

        let hosts = try workspace.draft().hosts
        let views = await withTaskGroup(of: EstateStatus?.self) { group in
            for host in hosts {
                group.addTask {
                    // One that cannot be reached does not hold up the others' answers.
                    try? await withDeadline(seconds: 5) {
                        try await connections.withAny([host], fallback: false) {
                            try await $0.get(StatusAPI.estate, within: 5)
                        }
                    } onExpiry: {
                        Failure(.timeout, "no answer")
                    }
                }
            }
            return await group.reduce(into: [first]) { views, view in if let view { views.append(view) } }
        }
        return EstateStatus.best(of: views) ?? first
    }

    /// Sends a request to one agent, and does not repeat it on another.
    ///
    /// - Parameter hosts: the hosts that may get it; all when nil.
    @discardableResult
    package func send<Body: Encodable & Sendable, Value: Decodable & Sendable>(
        _ route: AgentRoute<Body, Value>,
        _ body: Body,
        to hosts: [Host]? = nil,
        within seconds: Double = 15
    ) async throws -> Value {
        try await connections.withAny(hosts ?? workspace.estate().hosts, fallback: false) { host in
            try await host.hosts.ask(route, body, of: [host.name], within: seconds)
        }
    }

    /// The same question over one session, again and again, until its host goes or the task ends.
    package func watch<Value: Decodable & Sendable>(
        _ route: AgentRoute<NoContent, Value>,
        every pause: Duration,
        onValue: @escaping @Sendable (Value) async throws -> Void
    ) async throws {
        try await withAny(fallback: true) { session in
            while true {
                try await onValue(session.get(route))
                try await Task.sleep(for: pause)
            }
        }
    }

    /// Several questions to the first host that answers, side by side over one session.
    ///
    /// - Parameter fallback: whether the next host is asked when one cannot answer.
    package func withAny<Value: Sendable>(
        fallback: Bool,
        _ body: @escaping @Sendable (OpenHost) async throws -> Value
    ) async throws -> Value {
        let hosts = try workspace.draft().hosts
        return try await connections.withAny(hosts, fallback: fallback, body)
    }
}
