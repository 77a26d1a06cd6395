import AgentAPI
package import Estate
import Hosts
import Planning
package import Platform
package import Systems
import Timeouts
import Workspace

/// Sends API requests to the estate, through whichever agent responds first.
package struct EstateClient: Workflow {
    package let context: OperationContext

    package init(_ context: OperationContext) { self.context = context }

    /// Fetches and decodes an API response from whichever agent responds first.
    ///
    /// - Parameter seconds: the total timeout, regardless of how many hosts are tried.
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
                "no host responded within \(Int(TimeoutFactor.stretch(seconds))) s",
                next: "check the hosts' load, then run the same command again"
            )
        }
    }

    /// Returns the estate's status. If the first response is incomplete, it queries all hosts and uses the most
    /// complete one.
    ///
    /// - Parameters:
    ///   - withPages: whether to request the routes' front pages too.
    ///   - subject: the only part of the status that the caller reads.
    package func status(withPages: Bool = false, only subject: StatusSubject? = nil) async throws -> EstateStatus {
        let route = StatusAPI.estate.query("pages", withPages ? true : nil)
            .query(StatusSubject.parameter, subject?.rawValue)
        let first = try await get(route)
        guard first.isPartial else { return first }

        let hosts = try workspace.draft().hosts
        let views = await withTaskGroup(of: EstateStatus?.self) { group in
            for host in hosts {
                group.addTask {
                    // The timeout keeps an unreachable host from delaying the result.
                    try? await withDeadline(seconds: 5) {
                        try await connections.withAny([host], fallback: false) {
                            try await $0.get(route, within: 5)
                        }
                    } onExpiry: {
                        Failure(.timeout, "no response")
                    }
                }
            }
            return await group.reduce(into: [first]) { views, view in if let view { views.append(view) } }
        }
        return EstateStatus.best(of: views) ?? first
    }

    /// Returns the status for a command that would refuse to work on a bad one. It asks again while a timeout has left
    /// PostgreSQL's state unknown.
    package func certainStatus(only subject: StatusSubject? = nil) async throws -> EstateStatus {
        var last = try await status(only: subject)
        for attempt in 0..<8 where last.postgres?.isUnknown == true {
            if attempt == 0 { say("PostgreSQL's state is unknown, because its hosts are busy; asking again") }
            try await time.sleep(.seconds(3))
            last = try await status(only: subject)
        }
        return last
    }

    /// Sends a request to one agent, and does not repeat it on another.
    ///
    /// - Parameter hosts: the hosts that may receive the request, or nil for all.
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

    /// Polls an agent API endpoint over one SSH session, until the connected host fails or the task is cancelled.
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

    /// Runs `body` with a session to the first reachable host. Several requests can share that session in parallel.
    ///
    /// - Parameter fallback: whether to try the next host if `body` fails.
    package func withAny<Value: Sendable>(
        fallback: Bool,
        _ body: @escaping @Sendable (OpenHost) async throws -> Value
    ) async throws -> Value {
        let hosts = try workspace.draft().hosts
        return try await connections.withAny(hosts, fallback: fallback, body)
    }
}
