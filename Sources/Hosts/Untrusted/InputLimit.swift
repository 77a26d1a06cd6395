import Estate
import Glibc
import Planning

/// The maximum size of a file or pipe that the operator gives to a command, and that the command holds in memory.
///
/// Reading stops as soon as the limit is exceeded, so an endless input is refused as quickly as a large file. A test
/// compares the limits with the help and with docs/reference/scripting.md, "Input limits".
package enum InputLimit: Sendable, CaseIterable {
    case secret, line, sshKey, certificates, dockerfile, estateFile

    package var maximum: Int {
        switch self {
        // Swarm accepts no larger secret.
        case .secret: 500 << 10
        case .line: 4 << 10
        case .sshKey: 16 << 10
        case .certificates, .dockerfile: Limit.fileBytes.maximum
        case .estateFile: Limit.yamlBytes.maximum
        }
    }

    /// The maximum formatted for display, such as `500 KiB`.
    package var amount: String { ByteCount.text(maximum) }

    private var subject: String {
        switch self {
        case .secret: "a secret"
        case .line: "a recovery line or password"
        case .sshKey: "a public SSH key"
        case .certificates: "a file of certificates"
        case .dockerfile: "a Dockerfile"
        case .estateFile: "an estate file"
        }
    }

    /// Reads a file, pipe or device to its end. Returns nil if it cannot be read.
    ///
    /// - Throws: ``Failure`` if it exceeds the limit.
    package func read(file path: String) throws -> [UInt8]? {
        let descriptor: Int32 = unsafe open(path, O_RDONLY | O_NOCTTY | O_CLOEXEC)
        guard descriptor >= 0 else { return nil }
        defer { close(descriptor) }
        return try collect(from: descriptor, named: path, isOneLine: false)
    }

    /// Reads standard input to its end.
    package func readInput() throws -> [UInt8] { try collectInput(isOneLine: false) }

    /// Reads one line of standard input, and returns it without its line break.
    package func readInputLine() throws -> String {
        var bytes: [UInt8] = try collectInput(isOneLine: true)
        if bytes.last == UInt8(ascii: "\r") { bytes.removeLast() }
        return String(decoding: bytes, as: UTF8.self)
    }

    private func collectInput(isOneLine: Bool) throws -> [UInt8] {
        guard let bytes = try collect(from: STDIN_FILENO, named: "the input", isOneLine: isOneLine) else {
            throw Failure(.invalid, "standard input cannot be read", next: "redirect it from a file or a pipe")
        }
        return bytes
    }

    private func collect(from descriptor: Int32, named name: String, isOneLine: Bool) throws -> [UInt8]? {
        // A line is read byte by byte, which leaves the following lines for the next question.
        let size: Int = isOneLine ? 1 : 64 << 10
        var chunk = [UInt8](repeating: 0, count: size)
        var content: [UInt8] = []
        while content.count <= maximum {
            let count: Int = unsafe Glibc.read(descriptor, &chunk, size)
            if count < 0, errno == EINTR { continue }
            guard count >= 0 else { return nil }
            if count == 0 || (isOneLine && chunk[0] == UInt8(ascii: "\n")) { return content }
            content += chunk[..<count]
        }
        throw Failure(
            .invalid,
            "\(name) is larger than \(amount), which is the limit for \(subject)",
            next: "check that this is the right file"
        )
    }
}
