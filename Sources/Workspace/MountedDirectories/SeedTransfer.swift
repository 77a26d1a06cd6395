import Hosts
import Planning
import Synchronization
import Systems
import Timeouts

/// Runs the pipeline that sends the files of a mounted directory to a host, and follows the receiver's progress.
final class SeedTransfer: Sendable {
    private let messages = Mutex<[String]>([])
    private let hasProgressed = Mutex(false)
    private let onBytes: @Sendable (Int) -> Void

    /// - Parameter onBytes: receives the number of bytes that have arrived so far.
    init(onBytes: @escaping @Sendable (Int) -> Void) { self.onBytes = onBytes }

    /// Runs the command, and stops it if nothing arrives within its timeout.
    func run(_ command: Command) async throws -> CommandResult {
        let seconds: Double = TimeoutFactor.stretch(command.timeout)
        let status: Int32 = try await withHardDeadline(seconds: seconds) {
            try await self.start(command)
        } onExpiry: {
            Failure(
                .timeout,
                "the copy made no progress for \(Int(seconds)) s and was stopped",
                next: "check the storage with `trivet status`, then run the same command again"
            )
        } isExtended: {
            self.takeProgress()
        }
        let errors: [String] = messages.withLock { $0 }
        return CommandResult(status: status, output: "", errors: errors.joined(separator: "\n"))
    }

    private func start(_ command: Command) async throws -> Int32 {
        let paths: String = command.input ?? ""
        let onLine: @Sendable (String) -> Void = { self.read($0) }
        return try await Shell.write(to: command, onOutput: onLine, onError: onLine) { (input: Shell.Input) in
            if !paths.isEmpty { try await input.write(paths) }
        }
    }

    private func read(_ line: String) {
        guard let bytes = TarRecords.bytes(in: line) else {
            messages.withLock { $0 = Array($0.suffix(19)) + [line] }
            return
        }
        hasProgressed.withLock { $0 = true }
        onBytes(bytes)
    }

    private func takeProgress() -> Bool {
        hasProgressed.withLock { flag in
            defer { flag = false }
            return flag
        }
    }
}
