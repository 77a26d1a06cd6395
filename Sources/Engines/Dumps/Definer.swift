/// The `DEFINER` clause of a view, trigger, routine or event, as MariaDB prints it.
package struct Definer {
    private static let keyword = Array("DEFINER=".utf8)
    private static let quotes = Set("`\"'".utf8)
    private static let separators = Set("@* \n".utf8)

    private let text: ArraySlice<UInt8>
    private let account: Range<Int>
    /// The account without quotes, as in `root@localhost`.
    package let name: String

    /// Finds the clause in the beginning of a definition. Nothing before it is quoted, so a string cannot pass for it.
    package init?(in text: ArraySlice<UInt8>) {
        let head = text.prefix { !Self.quotes.contains($0) }
        guard let start = head.firstRange(of: Self.keyword)?.upperBound else { return nil }
        let user = Self.name(at: text[start...])
        guard text[user.endIndex...].first == UInt8(ascii: "@") else { return nil }
        self.text = text
        account = start..<Self.name(at: text[(user.endIndex + 1)...]).endIndex
        name = String(decoding: text[account].filter { !Self.quotes.contains($0) }, as: UTF8.self)
    }

    /// Returns the definition with another account, which must be quoted for SQL.
    package func replaced(by other: String) -> [UInt8] {
        var result = Array(text[..<account.lowerBound])
        result += other.utf8
        result += text[account.upperBound...]
        return result
    }

    private static func name(at text: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
        guard let quote = text.first, quotes.contains(quote) else { return text.prefix { !separators.contains($0) } }
        var isQuoted = false
        return text.prefix { byte in
            if byte == quote { isQuoted.toggle() }
            return isQuoted || byte == quote
        }
    }
}
