import Hosts
package import Planning

/// Copies the output of `trivet db dump` to standard output, and shows its progress.
package struct DumpDownload: Workflow {
    package let context: OperationContext

    package init(_ context: OperationContext) { self.context = context }

    /// Returns the exit status of the command that prints the dump.
    package func run(_ dump: Command) async throws -> Int32 {
        let report = LoadReport(total: nil, line: dialogue.makeProgressLine(), step: "dumping")
        let onError: @Sendable (String) -> Void = { line in
            report.line.finish()
            self.say(line)
        }
        return try await report.whileShown { () async throws -> Int32 in
            try await Shell.read(from: dump, onError: onError) { bytes in
                do { try StandardStreams.write(bytes) } catch {
                    throw Failure(.failed, "writing the output failed, so it is incomplete", words: "\(error)")
                }
                report.add(bytes.count)
            }
        }
    }
}
