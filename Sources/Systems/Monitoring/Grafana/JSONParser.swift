import EngineTypes
import FoundationEssentials

/// Parses JSON files that people edit. Unlike `JSONDecoder`, it reports the line and column of a syntax error.
struct JSONParser {
    struct SyntaxError: Error {
        var line: Int
        var column: Int
        var problem: String
    }

    private static let maximumDepth = 50
    private let bytes: [UInt8]
    private var index = 0

    private init(_ text: String) {
        bytes = Array(text.utf8)
        let byteOrderMark: [UInt8] = [0xef, 0xbb, 0xbf]
        if bytes.starts(with: byteOrderMark) { index = byteOrderMark.count }
    }

    static func parse(_ text: String) throws -> JSONValue {
        var parser = JSONParser(text)
        let value = try parser.value(depth: 0)
        parser.skipSpace()
        guard parser.index == parser.bytes.count else { throw parser.error("expected the end of the file") }
        return value
    }

    private mutating func value(depth: Int) throws -> JSONValue {
        guard depth <= Self.maximumDepth else { throw error("expected at most \(Self.maximumDepth) levels of nesting") }
        if take("{") { return .object(try members(depth: depth + 1)) }
        if take("[") { return .array(try items(depth: depth + 1)) }
        if take("\"") { return .string(try restOfString()) }
        if take("true") { return .bool(true) }
        if take("false") { return .bool(false) }
        if take("null") { return .null }
        let digits = bytes[index...].prefix { "+-.0123456789eE".utf8.contains($0) }
        let text = String(decoding: digits, as: UTF8.self)
        guard let number = Double(text), number.isFinite else { throw error("expected a value") }
        index += digits.count
        if let integer = Int64(text) { return .integer(integer) }
        return .number(number)
    }

    private mutating func members(depth: Int) throws -> [String: JSONValue] {
        var found: [String: JSONValue] = [:]
        if take("}") { return found }
        repeat {
            guard take("\"") else { throw error("expected a key in double quotes") }
            let key = try restOfString()
            guard take(":") else { throw error("expected `:`") }
            found[key] = try value(depth: depth)
        } while take(",")
        guard take("}") else { throw error("expected `,` or `}`") }
        return found
    }

    private mutating func items(depth: Int) throws -> [JSONValue] {
        var found: [JSONValue] = []
        if take("]") { return found }
        repeat { found.append(try value(depth: depth)) } while take(",")
        guard take("]") else { throw error("expected `,` or `]`") }
        return found
    }

    /// Reads a string whose opening quote has been consumed.
    private mutating func restOfString() throws -> String {
        let quote = UInt8(ascii: "\"")
        let backslash = UInt8(ascii: "\\")
        var end = index
        while end < bytes.count, bytes[end] != quote, bytes[end] >= 0x20 { end += bytes[end] == backslash ? 2 : 1 }
        guard end < bytes.count, bytes[end] == quote else {
            throw error("expected a closing quote before the next tab or line break")
        }
        defer { index = end + 1 }
        guard bytes[index..<end].contains(backslash) else { return String(decoding: bytes[index..<end], as: UTF8.self) }
        let start = index - 1
        guard let text = try? JSONDecoder().decode(String.self, from: Data(bytes[start...end])) else {
            throw error("the string has an invalid escape sequence")
        }
        return text
    }

    /// Consumes the token if it comes next.
    private mutating func take(_ token: String) -> Bool {
        skipSpace()
        guard bytes[index...].starts(with: token.utf8) else { return false }
        index += token.utf8.count
        return true
    }

    private mutating func skipSpace() {
        while index < bytes.count, " \t\r\n".utf8.contains(bytes[index]) { index += 1 }
    }

    private func error(_ problem: String) -> SyntaxError {
        let lines = bytes[..<index].split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
        let width: Int = lines.last?.count ?? 0
        return SyntaxError(line: lines.count, column: width + 1, problem: problem)
    }
}
