import Foundation

/// A program of `Tests/Doubles` that prints its port on the loopback, and ends with its input.
package final class StandIn: Sendable {
    package let server: String
    private let input = Pipe()

    package init(_ name: String, _ arguments: [String] = []) throws {
        let (process, output) = (Process(), Pipe())
        process.executableURL = URL(filePath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
            .appending(path: "Doubles/\(name)/\(name)")
        process.arguments = arguments
        process.standardInput = input
        process.standardOutput = output
        try process.run()
        server =
            "127.0.0.1:" + String(decoding: output.fileHandleForReading.availableData, as: UTF8.self).filter(\.isNumber)
    }

    package func stop() { try? input.fileHandleForWriting.close() }

    deinit { stop() }
}
