import Escaping
import Estate

/// Parses the subset of TOML that Dokploy templates use: tables, arrays of tables, strings, arrays and bare values.
struct TOML {
    private var rest: Substring.UnicodeScalarView
    private let faults: FaultList

    struct Table {
        var name: String
        var values: YAMLValue
    }

    /// Returns the tables in file order, or nil if the text cannot be parsed.
    static func tables(in text: String, faults: FaultList) -> [Table]? {
        var reader = TOML(rest: text.replacingBytes("\r\n", with: "\n").unicodeScalars[...], faults: faults)
        var tables: [Table] = [Table(name: "", values: .mapping([]))]
        while reader.skipBlanks() {
            let keys = tables[tables.count - 1].values.entries.count
            guard faults.spend(1, of: .values, at: nil), faults.check(keys, against: .additions, at: nil) else {
                return nil
            }
            if reader.take("[") {
                tables.append(
                    Table(
                        name: String(reader.take { $0 != "]" }.filter { $0 != "[" && $0 != " " }),
                        values: .mapping([])
                    )
                )
                _ = reader.take { $0 == "]" }
            } else {
                guard let entry = reader.entry(depth: 0) else { return nil }
                tables[tables.count - 1].values[entry.key] = entry.value
            }
        }
        return tables
    }

    private mutating func entry(depth: Int) -> YAMLValue.Entry? {
        let key = take { $0 != "=" && $0 != "\n" }.splitBytes(atAnyOf: " \t\"'").joined()
        return take("=") && skipBlanks() ? value(depth: depth).map { .init(key: key, value: $0) } : nil
    }

    private mutating func value(depth: Int) -> YAMLValue? {
        guard depth < 10, faults.spend(1, of: .values, at: nil) else { return nil }
        for quote in ["\"\"\"", "'''", "\"", "'"] where take(quote) { return text(until: quote).map(YAMLValue.text) }
        if take("[") { return parts(until: "]") { $0.value(depth: depth + 1) }.map(YAMLValue.list) }
        if take("{") { return parts(until: "}") { $0.entry(depth: depth + 1) }.map(YAMLValue.mapping) }
        let word = take { !$0.properties.isWhitespace && !",]}#".unicodeScalars.contains($0) }
        return word.isEmpty ? nil : .text(word.filter { $0 != "_" })
    }

    private mutating func parts<Part>(until end: String, _ next: (inout TOML) -> Part?) -> [Part]? {
        var parts: [Part] = []
        while skipBlanks() {
            if take(end) { return parts }
            if take(",") { continue }
            guard let part = next(&self) else { return nil }
            parts.append(part)
        }
        return nil
    }

    private mutating func text(until quote: String) -> String? {
        if quote.count == 3 { _ = take("\n") }
        var text = ""
        while quote.count == 3 && rest.starts(with: (quote + quote.prefix(1)).unicodeScalars) || !take(quote) {
            guard let next = rest.popFirst() else { return nil }
            guard next == "\\", quote.first == "\"", let escaped = rest.popFirst() else {
                text.unicodeScalars.append(next)
                continue
            }
            if escaped.properties.isWhitespace {
                _ = take(while: \.properties.isWhitespace)
            } else if escaped == "u",
                let scalar = UInt32(String(rest.prefix(4)), radix: 16).flatMap(Unicode.Scalar.init)
            {
                text.unicodeScalars.append(scalar)
                rest = rest.dropFirst(4)
            } else {
                text.unicodeScalars.append(Self.escapes[escaped] ?? escaped)
            }
        }
        return text
    }

    private static let escapes: [Unicode.Scalar: Unicode.Scalar] = ["n": "\n", "t": "\t", "r": "\r"]

    /// Skips whitespace and comments, and returns whether any input remains.
    private mutating func skipBlanks() -> Bool {
        _ = take(while: \.properties.isWhitespace)
        while take("#") {
            _ = take { $0 != "\n" }
            _ = take(while: \.properties.isWhitespace)
        }
        return !rest.isEmpty
    }

    private mutating func take(_ prefix: String) -> Bool {
        guard rest.starts(with: prefix.unicodeScalars) else { return false }
        rest = rest.dropFirst(prefix.count)
        return true
    }

    private mutating func take(while isPart: (Unicode.Scalar) -> Bool) -> String {
        let part = rest.prefix(while: isPart)
        rest = rest[part.endIndex...]
        return String(part)
    }
}
