import FoundationEssentials
import Hosts
import Planning
import Systems

@testable import DataStores
@testable import Operations

/// Runs the jobs that copy snapshots on a ``FakeEstate``, and leaves all other programs to `others`.
struct SnapshotJobs: Programs {
    let estate: FakeEstate
    let others: any Programs

    func feed(
        _ command: Command,
        pieces: @escaping @Sendable () async -> [UInt8]?,
        onLine: @escaping @Sendable (String) async -> Void
    ) async throws -> Int32 {
        guard command.description.contains("host-job backup") else {
            return try await others.feed(command, pieces: pieces, onLine: onLine)
        }
        let frame: [UInt8] = await pieces() ?? []
        let request = try StatusCoding.decoder().decode(
            BackupJobRequest.self,
            from: Data(frame.drop { $0 != 10 }.dropFirst())
        )
        guard case .restore(let restore) = request.job, let snapshot = restore.snapshot.cephSnapshot else { return 1 }
        let status = try await estate.run(Command("trivet-copy", [snapshot, restore.into]), on: request.host).status
        await onLine(HostJobMessage<BackupJobRequest>.line(forStatus: status))
        return status
    }

    func run(_ command: Command) async throws -> CommandResult { try await others.run(command) }

    func follow(_ command: Command, onLine: @escaping @Sendable (String) async -> Void) async throws -> Int32 {
        try await others.follow(command, onLine: onLine)
    }

    func read(
        from command: Command,
        input: [UInt8],
        onLine: @escaping @Sendable (String) -> Void,
        onBytes: ([UInt8]) async throws -> Void
    ) async throws -> Int32 { try await others.read(from: command, input: input, onLine: onLine, onBytes: onBytes) }
}

extension HostJobMessage<BackupJobRequest> {
    fileprivate static func line(forStatus status: Int32) -> String {
        (status == 0 ? Self.finished(NoReply()) : Self.faulted(JobFailure(Int(status)))).line
    }
}
