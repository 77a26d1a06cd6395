import EngineTypes
import Planning
import Systems

/// Performs the move of a service that is pinned to the host of its files. ``FileMove`` decides the steps.
struct FileMover: Sendable {
    let hosts: any HostAccess
    let manager: SwarmManager
    let time: Stopwatch
    let report: Reporter

    /// - Returns: the outcome, or nil if the service can move without regard to its files.
    func move(
        _ service: String,
        to host: String,
        files statement: FileMove.Files?,
        within timeout: Duration,
        stopping: @Sendable () -> Bool
    ) async throws -> String? {
        guard try await manager.services().contains(where: { $0.spec.name == service && $0.isPinned }) else {
            return nil
        }
        guard let move = try FileMove(service, to: host, in: try await manager.snapshot()) else { return nil }
        let files = await HostFiles.read(move.mounts, on: hosts)
        try move.check(statement, against: files)
        let again = "fix the reported error, then run the same command again"
        let paths = move.missingPaths(in: files)
        if !paths.isEmpty {
            try await hosts.run(HostFiles.create(paths), on: host, "cannot create the missing directories", next: again)
        }
        for command in move.commands { try await manager.move(by: command, next: again) }
        func unfinished(_ kind: Failure.Kind, _ remainder: String) -> Failure {
            Failure(kind, "\(service) has moved, and is still waiting for \(remainder)", next: "trivet ps --all")
        }
        try await time.poll(within: timeout, every: .milliseconds(700), telling: { await report("waiting for \($0)") })
        {
            () -> PollResult<Void> in
            guard let remainder = move.remainder(in: try await manager.snapshot()) else { return .done(()) }
            guard !stopping() else { throw unfinished(.interrupted, remainder) }
            return .waiting(remainder)
        } late: {
            throw unfinished(.timeout, $0)
        }
        return move.outcome
    }
}
