import Escaping

/// The expected type of a Compose value that is validated and then passed to Docker.
indirect enum Shape: Sendable {
    case text
    case integer
    /// A non-negative integer.
    case count
    case number
    /// A number that Docker expects as a string.
    case numberText
    case flag
    /// A duration such as `1m30s`.
    case duration
    /// A size such as `64M`, or a number of bytes.
    case size
    case oneOf([String])
    /// A keyword that Docker accepts in any letter case.
    case anyCaseOf([String])
    case list(Shape)
    /// A string or a list of strings.
    case words
    case textsAsList
    /// A list of strings, with duplicates removed because Docker rejects them.
    case set
    /// A mapping of strings, or a list of `key=value` items.
    case pairs
    /// Key-value pairs whose keys must not start with the reserved prefix `trivet.`.
    case labels
    case map(Shape)
    case object([String: Shape])
    case either(Shape, Shape)
    /// A key that Swarm does not support, with the error message and suggested fix.
    case refused(String, String)
}

extension Cursor {
    /// Parses the value as the given type, or records an error and returns nil. Callers must skip null values
    /// themselves.
    func value(_ shape: Shape) -> YAMLValue? {
        switch shape {
        case .text: return text("a string").map(YAMLValue.text)
        case .integer:
            return parsed("a whole number", as: "a whole number", by: { Int($0) }).map { .number(String($0)) }
        case .count:
            return number("a whole number of 0 or more", as: "a whole number of 0 or more", in: 0...Int.max)
                .map { .number(String($0)) }
        case .number:
            return text("a number", as: "a number", where: { Self.isNumber($0) }).map(YAMLValue.number)
        case .numberText: return value(.number)?.text.map(YAMLValue.text)
        case .flag: return flag().map(YAMLValue.flag)
        case .duration:
            return text(
                "a duration such as `10s` or `1m30s`",
                as: "a duration",
                where: { Durations.seconds($0) != nil }
            )
            .map(YAMLValue.text)
        case .size:
            return text("a size such as `64M`", as: "a size", where: { ByteCount.parse($0) != nil })
                .map(YAMLValue.text)
        case .oneOf(let choices): return choice(choices).map(YAMLValue.text)
        case .anyCaseOf(let choices): return choice(inAnyCase: choices).map(YAMLValue.text)
        case .list(let shape): return list("a list")?.compactMap { $0.value(shape) }.asList
        case .words: return isList ? value(.list(.text)) : value(.text)
        case .textsAsList: return isList ? value(.set) : value(.text).map { .list([$0]) }
        case .set: return value(.list(.text)).map { .list($0.items.unique) }
        case .pairs: return pairs().map { pairs in .texts(pairs.mapValues { $0 ?? "" }) }
        case .labels: return labels()
        case .map(let shape): return map(shape)
        case .object(let shapes): return object(shapes)
        case .either(let one, let other):
            if case .scalar = node.content { return value(one) }
            return value(other)
        case .refused(let problem, let remedy):
            fault(problem, remedy)
            return nil
        }
    }

    var isList: Bool { if case .list = node.content { true } else { false } }
    var isMapping: Bool { if case .mapping = node.content { true } else { false } }

    func flag() -> Bool? {
        guard let text = text("`true` or `false`") else { return nil }
        switch text.lowercased() {
        case "true", "yes", "on", "y": return true
        case "false", "no", "off", "n": return false
        default:
            fault("`\(text)` is neither true nor false", "use `true` or `false`")
            return nil
        }
    }

    func choice(_ choices: [String]) -> String? {
        let all = choices.map { "`\($0)`" }.joined(separator: ", ")
        return text("one of \(all)", as: "a valid value", where: { choices.contains($0) })
    }

    /// Parses a keyword that Docker accepts in any letter case, and returns it in lower case.
    func choice(inAnyCase choices: [String]) -> String? {
        if node.tag == nil, let word = node.text?.lowercased(), choices.contains(word) { return word }
        return choice(choices)
    }

    /// Parses a mapping or a list of `key=value` items. A key without a value maps to nil.
    func pairs() -> [String: String?]? {
        var pairs: [String: String?] = [:]
        if isList {
            for item in list("a list of `KEY=value`") ?? [] {
                guard let text = item.text("`KEY=value`") else { continue }
                pairs.updateValue(text.bytes(after: "="), forKey: text.bytes(before: "="))
            }
            return pairs
        }
        guard let mapping = mapping("a mapping `KEY: value`") else { return nil }
        for entry in mapping.entries {
            let value = entry.value.node.isNull ? nil : entry.value.text("a string for `\(entry.key)`")
            pairs.updateValue(value, forKey: entry.key)
        }
        return pairs
    }

    private func map(_ shape: Shape) -> YAMLValue? {
        guard let mapping = mapping("a mapping") else { return nil }
        return .mapping(
            mapping.given.compactMap { entry in
                entry.value.value(shape).map { YAMLValue.Entry(key: entry.key, value: $0) }
            }
        )
    }

    private func object(_ shapes: [String: Shape]) -> YAMLValue? {
        guard let mapping = mapping("a mapping") else { return nil }
        mapping.refuseUnknown(among: shapes.keys.sorted())
        return .mapping(
            mapping.given.compactMap { entry in
                guard let shape = shapes[entry.key], let value = entry.value.value(shape) else { return nil }
                return YAMLValue.Entry(key: entry.key, value: value)
            }
        )
    }

    private static func isNumber(_ text: String) -> Bool {
        Double(text) != nil && text.utf8.allSatisfy { Names.isDigit($0) || ".-+eE".utf8.contains($0) }
    }
}

extension MappingCursor {
    /// The entries, excluding Compose extensions (`x-…`) and keys with a null value.
    var given: [Entry] { entries.filter { !$0.value.node.isNull && !$0.key.hasPrefix("x-") } }

    func refuseUnknown(among known: [String]) {
        for entry in entries
        where !faults.budget.isExhausted && !known.contains(entry.key) && !entry.key.hasPrefix("x-") {
            entry.name.fault("unknown key `\(entry.key)`", Spelling.remedy(for: entry.key, among: known))
        }
    }
}

extension Array where Element: Hashable {
    package var unique: Self {
        var seen: Set<Element> = []
        return filter { seen.insert($0).inserted }
    }
}

extension [YAMLValue] {
    var asList: YAMLValue { .list(self) }
}

enum Durations {
    private static let units = ["ns": 1e-9, "us": 1e-6, "µs": 1e-6, "ms": 1e-3, "s": 1, "m": 60, "h": 3600]

    /// Parses a Go duration such as `300ms` or `1h15m30.5s`. Returns nil if it is invalid.
    static func seconds(_ text: String) -> Double? {
        if text == "0" { return 0 }
        var rest = text.unicodeScalars[...]
        guard !rest.isEmpty else { return nil }
        var seconds = 0.0
        while !rest.isEmpty {
            let number = rest.prefix { ("0"..."9").contains($0) || $0 == "." }
            rest = rest.dropFirst(number.count)
            let unit = rest.prefix { !("0"..."9").contains($0) && $0 != "." }
            rest = rest.dropFirst(unit.count)
            guard let count = Double(String(number)), let length = units[String(unit)] else { return nil }
            seconds += count * length
        }
        return seconds
    }
}
