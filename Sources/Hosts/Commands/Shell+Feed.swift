package import Planning
import Subprocess
import SystemPackage

extension Shell {
    /// Runs a command without a timeout, streams its input, and passes each line of standard error to `onLine`.
    ///
    /// - Parameter pieces: returns the next chunk of input, or nil to close the input.
    /// - Returns: the exit status, or 128 + n after signal n.
    package static func feed(
        _ command: Command,
        pieces: @escaping @Sendable () async -> [UInt8]?,
        onLine: @escaping @Sendable (String) async -> Void
    ) async throws -> Int32 {
        ignoreBrokenPipes
        let result = try await Subprocess.run(
            await executable(of: command),
            arguments: Arguments(command.arguments),
            input: .inputWriter,
            output: .discarded,
            error: .sequence
        ) { process in
            try await withThrowingTaskGroup(of: Void.self) { group in
                group.addTask {
                    // Do not report a failed write to the command's input. It means that the command has exited, and
                    // the exit status gives the reason.
                    while !Task.isCancelled, let piece = await pieces() {
                        guard (try? await process.standardInputWriter.write(piece)) != nil else { break }
                    }
                    try? await process.standardInputWriter.finish()
                }
                try await lines(of: process.standardError, onLine)
                group.cancelAll()
            }
        }
        return status(of: result.terminationStatus)
    }
}
