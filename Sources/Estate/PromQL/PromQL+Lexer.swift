import Escaping

extension PromQL {
    struct Token {
        enum Kind { case name, number, duration, string, symbol }

        var kind: Kind
        var text: String
    }

    /// Splits a query into tokens, and drops whitespace and comments.
    struct Lexer {
        private static let longSymbols = ["==", "!=", "<=", ">=", "=~", "!~"]

        private var rest: ArraySlice<UInt8>
        /// A colon separates durations inside square brackets, and is part of a name elsewhere.
        private var isInRange = false

        static func tokens(of query: String) throws -> [Token] {
            var lexer = Lexer(rest: ArraySlice(query.utf8))
            var tokens: [Token] = []
            while let byte = lexer.rest.first {
                let start = lexer.rest
                guard let kind = try lexer.scan(from: byte) else { continue }
                tokens.append(Token(kind: kind, text: lexer.text(since: start)))
            }
            return tokens
        }

        private mutating func scan(from byte: UInt8) throws -> Token.Kind? {
            if take(anyOf: " \t\r\n") { return nil }
            if take(anyOf: "#") {
                rest = rest.drop { !"\r\n".utf8.contains($0) }
                return nil
            }
            if take(anyOf: "\"'`") { return try string(until: byte) }
            if Names.isDigit(byte) || byte == UInt8(ascii: ".") { return try numberOrDuration() }
            if takeWord(including: isInRange ? "_" : "_:") { return .name }
            try require(byte != UInt8(ascii: "$"), else: "has a `$` variable, which only Grafana can replace")
            try require(byte < 0x7f && byte > 0x20, else: "has a special character, such as a curly quote")
            if "[]".utf8.contains(byte) { isInRange = byte == UInt8(ascii: "[") }
            let isLong = Self.longSymbols.contains { rest.starts(with: $0.utf8) }
            rest = rest.dropFirst(isLong ? 2 : 1)
            return .symbol
        }

        private mutating func string(until quote: UInt8) throws -> Token.Kind {
            let isRaw = quote == UInt8(ascii: "`")
            while let byte = rest.popFirst(), isRaw || byte != UInt8(ascii: "\n") {
                if byte == quote { return .string }
                guard !isRaw, byte == UInt8(ascii: "\\"), let escaped = rest.popFirst() else { continue }
                let isKnown = escaped == quote || "abfnrtv\\01234567xuU".utf8.contains(escaped)
                try require(isKnown, else: "has a backslash in a string that must be doubled")
            }
            throw Stop.mistake("has a quote that is never closed")
        }

        private mutating func numberOrDuration() throws -> Token.Kind {
            let start = rest
            takeWord(including: "._")
            let head = text(since: start).lowercased()
            let startsExponent = head.hasByteSuffix("e") && !head.hasBytePrefix("0x")
            if startsExponent, take(anyOf: "+-") { takeWord(including: "._") }
            let word = text(since: start)
            if Double(word) != nil { return .number }
            try require(isDuration(word), else: "has `\(word)`, which is not a number or a duration such as `1h30m`")
            try require(word.containsByte(of: "123456789"), else: "has a duration of zero")
            return .duration
        }

        private mutating func take(anyOf characters: String) -> Bool {
            guard let byte = rest.first, characters.utf8.contains(byte) else { return false }
            rest = rest.dropFirst()
            return true
        }

        /// Consumes letters, digits and the given punctuation. Returns whether there were any.
        @discardableResult
        private mutating func takeWord(including punctuation: String) -> Bool {
            let count = rest.count
            rest = rest.drop { Names.isAlphanumeric($0) || punctuation.utf8.contains($0) }
            return rest.count < count
        }

        private func text(since start: ArraySlice<UInt8>) -> String {
            String(decoding: start.dropLast(rest.count), as: UTF8.self)
        }
    }

    /// The tokens that the parser has not consumed yet.
    struct TokenStream {
        private var rest: ArraySlice<Token>
        private var previous = ""

        init(_ tokens: [Token]) { rest = tokens[...] }

        var isAtEnd: Bool { rest.isEmpty }
        /// The next token in lower case, because keywords ignore case. It is empty at the end.
        var next: String { rest.first?.text.lowercased() ?? "" }

        /// Consumes the next token if it is one of these keywords or symbols.
        @discardableResult
        mutating func take(_ choices: String...) -> Bool {
            guard choices.contains(next) else { return false }
            previous = rest.removeFirst().text
            return true
        }

        mutating func take(kind: Token.Kind) -> String? {
            guard rest.first?.kind == kind else { return nil }
            previous = rest.removeFirst().text
            return previous
        }

        mutating func expect(_ symbol: String) throws {
            try require(!isAtEnd, else: "is missing a `\(symbol)`")
            guard take(symbol) else { throw unexpected(insteadOf: "`\(symbol)`") }
        }

        mutating func expect(kind: Token.Kind, _ description: String) throws {
            guard take(kind: kind) != nil else { throw unexpected(insteadOf: description) }
        }

        func unexpected(insteadOf wanted: String) -> Stop {
            guard let found = rest.first?.text else { return .mistake("is incomplete after `\(previous)`") }
            let place = previous.isEmpty ? "at its start" : "after `\(previous)`"
            return .mistake("needs \(wanted) \(place), but has `\(found)`")
        }
    }
}
