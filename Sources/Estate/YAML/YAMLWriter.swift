import Escaping

/// Writes block-style YAML. Ambiguous strings are quoted, so that all parsers read the output the same way.
package struct YAMLWriter {
    private var output = ""
    /// Whether to escape `$` as `$$`, because Docker expands variables in stack files.
    private let doublesDollars: Bool

    package static func write(_ value: YAMLValue, doublingDollars: Bool) -> String {
        var writer = YAMLWriter(doublesDollars: doublingDollars)
        writer.write(value, indent: 0)
        return writer.output
    }

    private init(doublesDollars: Bool) { self.doublesDollars = doublesDollars }

    private mutating func write(_ value: YAMLValue, indent: Int) {
        let margin = String(repeating: " ", count: indent)
        switch value {
        case .mapping(let entries):
            for entry in entries {
                write(entry.value, after: "\(margin)\(Self.scalar(entry.key)):", indent: indent + 2)
            }
        case .list(let items):
            for item in items { write(item, after: "\(margin)-", indent: indent + 2) }
        default: output += margin + line(value) + "\n"
        }
    }

    private mutating func write(_ value: YAMLValue, after lead: String, indent: Int) {
        switch value {
        case .mapping, .list:
            if value.isEmpty {
                output += "\(lead) \(value == .list([]) ? "[]" : "{}")\n"
            } else {
                output += lead + "\n"
                write(value, indent: indent)
            }
        default: output += "\(lead) \(line(value))\n"
        }
    }

    private func line(_ value: YAMLValue) -> String {
        switch value {
        case .number(let number): number
        case .flag(let flag): flag ? "true" : "false"
        case .text(let text): Self.scalar(doublesDollars ? Escape.dollars(text) : text)
        case .null: "null"
        // The `!secret` tag already makes the name a string, so it needs no quotes.
        case .tagged(.secret, .text(let name)) where Names.isSecret(name): "!secret \(name)"
        case .tagged(let tag, let value): "!\(tag.rawValue) \(value.flow)"
        case .inline(let value): value.flow
        case .list, .mapping: ""
        }
    }

    private static let reserved: Set<String> = [
        "true", "false", "yes", "no", "on", "off", "y", "n", "null", "nan", "inf",
    ]

    static func scalar(_ text: String) -> String {
        let isPlain = text.utf8.allSatisfy { Names.isAlphanumeric($0) || "_./-".utf8.contains($0) }
        let starts = text.utf8.first.map { Names.isAlphanumeric($0) && !Names.isDigit($0) || $0 == UInt8(ascii: "/") }
        if isPlain, starts == true, !reserved.contains(text.lowercased()) { return text }
        return Quote.yaml(text)
    }
}
