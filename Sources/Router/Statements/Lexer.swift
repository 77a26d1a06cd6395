import NIOCore

/// Splits an SQL statement into tokens as MariaDB does. It accepts any input and allocates no memory.
struct Lexer {
    enum Token: Equatable {
        /// An unquoted keyword or identifier, represented by the hash of its upper-case form.
        case word(UInt64)
        case quotedName
        case string
        case number
        /// A user variable (`@name`) or the prefix of a system variable (`@@name`).
        case userVariable, systemVariable
        case symbol(UInt8)
        case end
    }

    /// The flags of `sql_mode` that affect tokenisation.
    struct Mode: OptionSet, Sendable, Hashable {
        let rawValue: UInt8
        static let noBackslashEscapes = Self(rawValue: 1)
        static let ansiQuotes = Self(rawValue: 2)
    }

    let mode: Mode
    private(set) var index = 0
    /// The offset at which the last token began.
    private(set) var start = 0
    /// Whether the input so far contained an executable comment (`/*! … */`).
    private(set) var hasExecutableComment = false
    /// Whether the input so far contained a non-ASCII byte.
    private(set) var hasNonASCIIBytes = false

    init(mode: Mode = []) { self.mode = mode }

    mutating func next(in text: Span<UInt8>) -> Token {
        skipBlank(in: text)
        start = index
        guard index < text.count else { return .end }
        let byte = text[index]
        if Self.begins(byte) { return word(in: text) }
        if byte >= 0x30, byte <= 0x39 { return number(in: text) }
        index += 1
        switch byte {
        case UInt8(ascii: "'"):
            skipQuoted(byte, in: text, escapes: !mode.contains(.noBackslashEscapes))
            return .string
        case UInt8(ascii: "\""):
            let isName = mode.contains(.ansiQuotes)
            skipQuoted(byte, in: text, escapes: !isName && !mode.contains(.noBackslashEscapes))
            return isName ? .quotedName : .string
        case UInt8(ascii: "`"):
            skipQuoted(byte, in: text, escapes: false)
            return .quotedName
        case UInt8(ascii: "@"): return variable(in: text)
        default: return .symbol(byte)
        }
    }

    /// Returns the name that follows the last `COLLATE` in a statement.
    static func collation(_ text: ByteBuffer) -> String? {
        var lexer = Lexer()
        var name: String?
        let span = text.readableBytesUInt8Span
        while true {
            let token = lexer.next(in: span)
            guard token != .end else { return name }
            guard token == .word(Words.hash("COLLATE".utf8)) else { continue }
            guard lexer.next(in: span) != .end else { return name }
            let bytes = (lexer.start..<lexer.index).map { span[$0] }
            name = String(decoding: bytes, as: UTF8.self).filter { $0.isLetter || $0.isNumber || $0 == "_" }
        }
    }

    /// Skips whitespace and comments, and returns the next byte without consuming it.
    mutating func peek(in text: Span<UInt8>) -> UInt8? {
        skipBlank(in: text)
        return index < text.count ? text[index] : nil
    }

    /// Whether `byte` directly follows the last token, with no whitespace in between.
    func touches(_ byte: UInt8, in text: Span<UInt8>) -> Bool { index < text.count && text[index] == byte }

    /// Bit sets of the ASCII characters allowed in a word. `low` holds `$`, and `high` holds the letters and `_`.
    private static let low: UInt64 = 1 << 0x24
    private static let digits: UInt64 = 0x03FF_0000_0000_0000
    private static let high: UInt64 = 0x07FF_FFFE_87FF_FFFE

    @inline(__always)
    private static func begins(_ byte: UInt8) -> Bool {
        byte >= 0x80 || (byte >= 0x40 ? high : low) >> UInt64(byte & 0x3F) & 1 == 1
    }

    @inline(__always)
    private static func goesOn(_ byte: UInt8) -> Bool {
        byte >= 0x80 || (byte >= 0x40 ? high : low | digits) >> UInt64(byte & 0x3F) & 1 == 1
    }

    private mutating func word(in text: Span<UInt8>) -> Token {
        var hash = Words.seed
        var at = index
        var all: UInt8 = 0
        while at < text.count {
            let byte = text[at]
            guard Self.goesOn(byte) else { break }
            all |= byte
            hash = Words.mix(hash, byte)
            at += 1
        }
        index = at
        if all >= 0x80 { hasNonASCIIBytes = true }
        return .word(hash)
    }

    private mutating func number(in text: Span<UInt8>) -> Token {
        while index < text.count, Self.goesOn(text[index]) || text[index] == UInt8(ascii: ".") { index += 1 }
        return .number
    }

    private mutating func variable(in text: Span<UInt8>) -> Token {
        guard index < text.count else { return .symbol(UInt8(ascii: "@")) }
        if text[index] == UInt8(ascii: "@") {
            index += 1
            return .systemVariable
        }
        let quote = text[index]
        if quote == UInt8(ascii: "`") || quote == UInt8(ascii: "'") || quote == UInt8(ascii: "\"") {
            index += 1
            skipQuoted(quote, in: text, escapes: quote != UInt8(ascii: "`"))
        } else {
            while index < text.count, Self.goesOn(text[index]) || text[index] == UInt8(ascii: ".") { index += 1 }
        }
        return .userVariable
    }

    private mutating func skipQuoted(_ quote: UInt8, in text: Span<UInt8>, escapes: Bool) {
        while index < text.count {
            let byte = text[index]
            index += 1
            if byte >= 0x80 {
                hasNonASCIIBytes = true
            } else if byte == UInt8(ascii: "\\"), escapes {
                index = min(index + 1, text.count)
            } else if byte == quote {
                guard index < text.count, text[index] == quote else { return }
                index += 1
            }
        }
    }

    private mutating func skipBlank(in text: Span<UInt8>) {
        while index < text.count {
            let byte = text[index]
            if byte > UInt8(ascii: "/") { return }
            let following = index + 1 < text.count ? text[index + 1] : 0
            switch byte {
            case 0...0x20: index += 1
            case UInt8(ascii: "#"): skipLine(in: text)
            case UInt8(ascii: "-") where following == UInt8(ascii: "-"):
                guard index + 2 >= text.count || text[index + 2] <= 0x20 else { return }
                skipLine(in: text)
            case UInt8(ascii: "/") where following == UInt8(ascii: "*"): skipComment(in: text)
            case UInt8(ascii: "*") where following == UInt8(ascii: "/") && hasExecutableComment: index += 2
            default: return
            }
        }
    }

    private mutating func skipLine(in text: Span<UInt8>) {
        while index < text.count, text[index] != 0x0A { index += 1 }
    }

    private mutating func skipComment(in text: Span<UInt8>) {
        index += 2
        if index < text.count, text[index] == UInt8(ascii: "M") || text[index] == UInt8(ascii: "!") {
            let mark = text[index] == UInt8(ascii: "M") ? index + 1 : index
            if mark < text.count, text[mark] == UInt8(ascii: "!") {
                hasExecutableComment = true
                index = mark + 1
                while index < text.count, text[index] >= 0x30, text[index] <= 0x39 { index += 1 }
                return
            }
        }
        while index + 1 < text.count, text[index] != UInt8(ascii: "*") || text[index + 1] != UInt8(ascii: "/") {
            index += 1
        }
        index = min(index + 2, text.count)
    }
}
