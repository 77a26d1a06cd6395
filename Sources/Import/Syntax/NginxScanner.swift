/// Splits one nginx configuration file into tokens, by the rules of nginx's `ngx_conf_read_token`.
package struct NginxScanner {
    package enum Token: Equatable {
        case word(String)
        case semicolon, open, close
        /// An unclosed quote, or a word that is not UTF-8.
        case invalid
    }

    private let bytes: [UInt8]
    private var position = 0
    package private(set) var line = 1

    package init(_ bytes: [UInt8]) { self.bytes = bytes }

    package mutating func next() -> Token? {
        while isAt(" \t\r\n#") {
            if isAt("#") { skip(to: "\n") } else { advance() }
        }
        guard position < bytes.count else { return nil }
        guard isAt(";{}") else { return word() }
        let token: Token = isAt(";") ? .semicolon : isAt("{") ? .open : .close
        advance()
        return token
    }

    private mutating func word() -> Token {
        let start = position
        let quote = ["\"", "'"].first { isAt($0) }
        if quote != nil { advance() }
        while position < bytes.count, !isAt(quote ?? " \t\r\n;{") {
            if isAt("\\") || bytes[position...].starts(with: "${".utf8) { advance() }
            advance()
        }
        guard position < bytes.count else { return .invalid }
        if quote != nil { advance() }
        return String(validating: bytes[start..<position], as: UTF8.self).map(Token.word) ?? .invalid
    }

    private func isAt(_ characters: String) -> Bool {
        position < bytes.count && characters.utf8.contains(bytes[position])
    }

    private mutating func skip(to characters: String) {
        while position < bytes.count, !isAt(characters) { advance() }
    }

    private mutating func advance() {
        if isAt("\n") { line += 1 }
        position += 1
    }
}
