import Engines
package import Planning
import Synchronization
import Systems

/// A client for one Swarm manager. It switches to another manager if the connection is lost.
package final class SwarmManager: Sendable {
    private let hosts: any HostAccess
    private let current: Mutex<String>

    /// The manager that currently receives the requests.
    package var host: String { current.withLock { $0 } }

    package init(_ host: String, of hosts: any HostAccess) {
        self.hosts = hosts
        current = Mutex(host)
    }

    package func ask(_ command: Command) async throws -> CommandResult {
        try await withFailover { try await hosts.run(command, on: $0) }
    }

    func services() async throws -> [Docker.Service] {
        try await withFailover { try await hosts.docker(on: $0).services() }
    }

    func snapshot() async throws -> SwarmSnapshot {
        try await withFailover { try await SwarmSnapshot(of: hosts.docker(on: $0)) }
    }

    func listing(where isWanted: (Docker.Service) -> Bool = { _ in true }) async throws -> SwarmListing {
        try await withFailover { try await SwarmListing(of: hosts.docker(on: $0), where: isWanted) }
    }

    /// Runs a query. If the response is lost, it finds a working manager and retries once.
    private func withFailover<Value>(_ ask: (_ host: String) async throws -> Value) async throws -> Value {
        do { return try await ask(host) } catch let failure as Failure where failure.isLostResponse {
            try await replace(after: failure)
            return try await ask(host)
        }
    }

    /// Runs a command that changes the Swarm. It does not retry if the response is lost.
    package func change(_ command: Command) async throws -> CommandResult {
        try await hosts.changeSwarm(command, on: host)
    }

    /// Sends a command that moves services, and throws if Swarm refuses it.
    func move(by command: Command, next: String) async throws {
        let result = try await change(command)
        guard !result.succeeded else { return }
        throw Failure(.refused, "Swarm refused the move", host: host, words: Failure.tail(result.errors), next: next)
    }

    private func replace(after failure: Failure) async throws {
        guard let next = SwarmState.manager(among: hosts, seen: await SwarmState.read(hosts)) else { throw failure }
        current.withLock { $0 = next }
    }
}
