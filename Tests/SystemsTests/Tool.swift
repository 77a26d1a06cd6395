import Foundation
import Testing

/// A program of the monitoring, without its package being installed.
enum Tool {
    private static let directory: String = {
        let project = URL(filePath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
            .deletingLastPathComponent()
        return ProcessInfo.processInfo.environment["TRIVET_TOOLS"]
            ?? project.appending(path: ".build/tools/usr/bin").path
    }()

    static var isThere: Bool { FileManager.default.isExecutableFile(atPath: "\(directory)/promtool") }

    /// - Returns: what it printed.
    @discardableResult
    static func run(_ name: String, _ arguments: String...) async throws -> String {
        let process = Process()
        process.executableURL = URL(filePath: "\(directory)/\(name)")
        process.arguments = arguments
        let log = FileManager.default.temporaryDirectory.appending(path: "trivet-\(name)-\(UUID().uuidString)")
        try Data().write(to: log)
        defer { try? FileManager.default.removeItem(at: log) }
        process.standardOutput = try FileHandle(forWritingTo: log)
        process.standardError = process.standardOutput
        let status = try await withCheckedThrowingContinuation { continuation in
            process.terminationHandler = { continuation.resume(returning: $0.terminationStatus) }
            do { try process.run() } catch { continuation.resume(throwing: error) }
        }
        let words = try String(contentsOf: log, encoding: .utf8)
        #expect(status == 0, "\(name): \(words)")
        return words
    }
}
