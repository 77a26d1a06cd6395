package import Estate
package import Planning
import Synchronization

/// Open sessions to several hosts at once.
package struct Sessions: Sendable {
    /// The sessions that connected successfully, in the estate file's order.
    package var open: [HostSession]
    package var failures: [Failure]
    /// The hosts that could not be reached.
    var absent: [Host] = []

    package init(open: [HostSession], failures: [Failure] = []) {
        self.open = open
        self.failures = failures
    }

    package func session(for host: String) -> HostSession? { open.first { $0.host.name == host } }

    /// Connects to all hosts in parallel, runs `body`, and closes every connection.
    package static func with<Value: Sendable>(
        _ hosts: [Host],
        connector: Connector,
        body: @Sendable (Sessions) async throws -> Value
    ) async throws -> Value {
        let sessions = hosts.map { HostSession(host: $0, connector: connector) }
        return try await withThrowingTaskGroup(of: Void.self) { group in
            for session in sessions { group.addTask { await session.serve() } }
            var all = Sessions(open: [], failures: [])
            for session in sessions {
                if let failure = await session.opened() {
                    all.failures.append(failure)
                    all.absent.append(session.host)
                } else {
                    all.open.append(session)
                }
            }
            do {
                let value = try await body(all)
                for session in sessions { session.close() }
                try await group.waitForAll()
                return value
            } catch {
                group.cancelAll()
                throw error
            }
        }
    }
}

extension Sessions {
    /// Connects to all hosts in parallel, and runs `body` on the first that connects. The session has no facts.
    ///
    /// - Parameter fallback: whether to try the next host if `body` fails on a reachable one.
    /// - Throws: the first host's ``Failure`` if none succeeds, or a summary if all are unreachable.
    package static func withAny<Value: Sendable>(
        _ hosts: [Host],
        connector: Connector,
        fallback: Bool,
        body: @escaping @Sendable (HostSession) async throws -> Value
    ) async throws -> Value {
        let sessions = hosts.map { HostSession(host: $0, connector: connector, needsFacts: false) }
        let (opened, report) = AsyncStream<(HostSession, Failure?)>.makeStream()
        return try await withThrowingTaskGroup(of: Void.self) { group in
            for session in sessions {
                group.addTask { await session.serve() }
                group.addTask { report.yield((session, await session.opened())) }
            }
            defer { group.cancelAll() }
            var failures: [Failure] = []
            for await (session, failure) in opened {
                do {
                    if let failure { throw failure }
                    let value = try await body(session)
                    session.close()
                    return value
                } catch let problem as Failure where failure != nil || (fallback && problem.kind != .invalid) {
                    failures.append(problem)
                }
                if failures.count == sessions.count { break }
            }
            throw Self.common(failures, admin: connector.admin)
        }
    }

    /// Sends a query that any host can serve. If one host is slow, the next is queried too, and the first response
    /// wins. The sessions have no facts.
    ///
    /// - Parameter staggerDelay: the time to wait for each host before also querying the next.
    package static func ask<Value: Sendable>(
        _ hosts: [Host],
        connector: Connector,
        staggerDelay: Duration = .milliseconds(1500),
        question: @escaping @Sendable (HostSession) async throws -> Value
    ) async throws -> Value {
        let turn = Atomic(0)
        let first = await firstResponse(of: hosts) { (host: Host) -> Value in
            // Give the first host a head start, because logins that are not needed take CPU time from its response.
            let isSpare = host.name != hosts.first?.name
            if isSpare { try await Task.sleep(for: staggerDelay / 2) }
            let isBehind = isSpare && turn.load(ordering: .relaxed) > 0
            if isBehind { try await Task.sleep(for: staggerDelay / 2) }
            let waited: Duration = isBehind ? staggerDelay : .zero
            return try await withAny([host], connector: connector, fallback: false) { session in
                // Stagger the queries, because each host in turn queries all the others.
                let place: Int = turn.add(1, ordering: .relaxed).oldValue
                try await Task.sleep(for: staggerDelay * place - waited)
                return try await question(session)
            }
        }
        guard let answer = first.answer else {
            throw common(first.problems.map { Failure.of($0) }, admin: connector.admin)
        }
        return answer
    }

    /// Reduces the failures of all hosts to one error.
    private static func common(_ failures: [Failure], admin: [String]?) -> Failure {
        guard let first = failures.first else { return Failure(.invalid, "the estate has no host") }
        guard failures.count > 1, failures.allSatisfy({ $0.kind == .unreachable }) else { return first }
        return Failure(
            .unreachable,
            "no host of the estate can be reached",
            words: failures.map { "\($0.host ?? ""): \($0.what)" }.sorted().joined(separator: "\n"),
            next: "check that the hosts are running, and \(SSHFailure.firewall(admin))"
        )
    }
}
