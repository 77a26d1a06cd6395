/// Finds out whether SQL for MariaDB is empty, or is a dump that has been cut off. It performs no I/O.
package struct DumpOutline: Sendable {
    private static let openings = ["-- MariaDB dump ", "-- MySQL dump "]
    private static let closing = "-- Dump completed"

    private var splitter = DumpLine.Splitter()
    private var openDumps = 0
    /// The size of the SQL in bytes.
    package private(set) var size = 0
    /// Whether the SQL has anything but blank lines and `--` comments.
    package private(set) var hasStatement = false

    package init() {}

    /// Whether each dump has its last line. Only that proves that it was whole before it was compressed or piped.
    package var isComplete: Bool { openDumps <= 0 }

    package mutating func read(_ bytes: [UInt8]) {
        size += bytes.count
        for line in splitter.split(bytes) where line.isStart { read(line) }
    }

    /// Reads a last line that has no newline.
    package mutating func finish() {
        for line in splitter.split([UInt8(ascii: "\n")]) where line.isStart { read(line) }
    }

    private mutating func read(_ line: DumpLine) {
        if !hasStatement {
            let text = line.bytes.drop { $0 == UInt8(ascii: " ") || (9...13).contains($0) }
            hasStatement = !text.isEmpty && !text.starts(with: "--".utf8)
        }
        guard line.bytes.first == UInt8(ascii: "-") else { return }
        if line.starts(with: Self.closing) { openDumps -= 1 }
        for opening in Self.openings where line.starts(with: opening) {
            if let first = line.bytes.dropFirst(opening.utf8.count).first, (48...57).contains(first) { openDumps += 1 }
        }
    }
}
