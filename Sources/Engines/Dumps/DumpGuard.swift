/// Refuses a stream that does not begin like SQL, or that has an endless line. It performs no I/O.
package struct DumpGuard: Sendable {
    package enum Refusal: Sendable, Equatable {
        case noSQL
        /// The stream begins with the byte order mark of UTF-16.
        case utf16
        case longLine
    }

    /// The client's `max_allowed_packet`, which limits a statement.
    package static let mariaDBLine = 256 << 20
    /// The most memory that PostgreSQL allocates for a statement or a row.
    package static let postgresLine = 1 << 30
    /// The number of bytes by which the start is judged.
    package static let startLength = 512

    /// No statement begins with a longer word.
    private static let longestWord = 32
    private static let byteOrderMark = Array("\u{FEFF}".utf8)

    private let longestLine: Int
    private var start: [UInt8] = []
    private var lineLength = 0

    package init(longestLine: Int) { self.longestLine = longestLine }

    /// Reads the next part of the stream, which must be shorter than the longest line.
    package mutating func read(_ bytes: [UInt8]) -> Refusal? {
        if start.count < Self.startLength {
            start += bytes.prefix(Self.startLength - start.count)
            if let refusal = judgeStart() { return refusal }
        }
        let newline = UInt8(ascii: "\n")
        guard let first = bytes.firstIndex(of: newline), let last = bytes.lastIndex(of: newline) else {
            lineLength += bytes.count
            return lineLength > longestLine ? .longLine : nil
        }
        guard lineLength + first <= longestLine else { return .longLine }
        lineLength = bytes.count - last - 1
        return nil
    }

    private func judgeStart() -> Refusal? {
        let marks: [[UInt8]] = [[0xFF, 0xFE], [0xFE, 0xFF]]
        if marks.contains(Array(start.prefix(2))) { return .utf16 }
        guard start.count >= Self.byteOrderMark.count else { return nil }
        let skipped: Int = start.starts(with: Self.byteOrderMark) ? Self.byteOrderMark.count : 0
        let text: ArraySlice<UInt8> = start.dropFirst(skipped).drop(while: Self.isBlank)
        guard let first = text.first else { return nil }
        guard Self.isLetter(first) || "-/#\\(;".utf8.contains(first) else { return .noSQL }
        let word: ArraySlice<UInt8> = text.prefix(while: Self.isLetter)
        // A string may have any bytes.
        let code: ArraySlice<UInt8> = text.prefix(while: { $0 != UInt8(ascii: "'") })
        let isBinary: Bool = code.contains(where: { $0 < 32 && !Self.isBlank($0) })
        return isBinary || word.count > Self.longestWord ? .noSQL : nil
    }

    private static func isBlank(_ byte: UInt8) -> Bool { byte == 32 || (byte >= 9 && byte <= 13) }

    private static func isLetter(_ byte: UInt8) -> Bool { (byte | 32) >= 97 && (byte | 32) <= 122 }
}
