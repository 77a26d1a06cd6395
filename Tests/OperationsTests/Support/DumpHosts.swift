import Estate
import Hosts
import Planning
import Synchronization
import Systems

@testable import Operations

/// The connections to a ``FakeEstate`` whose host `a` runs the database server `site_db`, and a job that restores it.
struct DumpHosts: HostAccessWrapper, OpenHosts, Connections {
    let job: `The restore of a stack's dump`.Job

    var hosts: any HostAccess { job }
    var reconnecting: any HostAccess { self }

    func run(_ command: Command, on host: String) async throws -> CommandResult {
        guard command == StackDumps.containers(of: "site_db") else { return try await job.run(command, on: host) }
        return CommandResult(status: 0, output: host == "a" ? "0123456789ab\n" : "")
    }

    /// The dump counts as restored once the job has been asked about it after the signal to swap.
    func agent(_ request: AgentRequest, on host: String, within seconds: Double) async throws -> String {
        let isSignalled = job.replicasAtSignal.withLock { $0 != nil }
        if isSignalled, request.path.hasPrefix("/v1/backups?") { job.estate.change { $0.restored.insert("site_db") } }
        return try await job.agent(request, on: host, within: seconds)
    }

    func lock(for holder: LockHolder) throws { try job.estate.lock(for: holder) }

    func stream(_ request: AgentRequest, on host: String, chunk: @escaping @Sendable (String) async -> Void)
        async throws
    { try await job.estate.stream(request, on: host, chunk: chunk) }

    func withAll<Value: Sendable>(_ hosts: [Host], _ body: @Sendable (any OpenHosts) async throws -> Value) async throws
        -> Value
    { try await job.estate.withAll(hosts) { _ in try await body(self) } }

    func withAny<Value: Sendable>(
        _ hosts: [Host],
        fallback: Bool,
        _ body: @escaping @Sendable (OpenHost) async throws -> Value
    ) async throws -> Value { try await job.estate.withAny(hosts, fallback: fallback, body) }

    func withFastest<Value: Sendable>(_ hosts: [Host], _ body: @escaping @Sendable (OpenHost) async throws -> Value)
        async throws -> Value
    { try await job.estate.withFastest(hosts, body) }
}
