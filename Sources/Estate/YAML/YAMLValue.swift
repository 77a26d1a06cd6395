/// A value to be written as YAML.
package indirect enum YAMLValue: Sendable, Hashable {
    package struct Entry: Sendable, Hashable {
        package var key: String
        package var value: YAMLValue

        package init(key: String, value: YAMLValue) {
            self.key = key
            self.value = value
        }
    }

    case text(String)
    /// A number, which is written verbatim and without quotes.
    case number(String)
    case flag(Bool)
    case list([YAMLValue])
    /// A mapping whose entries are written in the given order.
    case mapping([Entry])
    case null
    /// A value with a tag such as `!override`. It is written on one line.
    case tagged(Tag, YAMLValue)
    /// A list or a mapping that is written in one line.
    case inline(YAMLValue)

    package enum Tag: String, Sendable {
        /// The `!reset` tag, which makes Compose remove the value that earlier files have set.
        case reset
        /// The `!override` tag, which makes Compose replace the value from earlier files instead of merging with it.
        case override
        /// The `!secret` tag, with which the estate file refers to a secret by name.
        case secret
    }

    package static func secret(named name: String) -> YAMLValue { .tagged(.secret, .text(name)) }

    /// A login, address or size, which the estate file reads as text without quotes.
    package static func plain(_ text: String) -> YAMLValue {
        let isSafe: Bool = text.utf8.allSatisfy { Names.isAlphanumeric($0) || "@._-/:".utf8.contains($0) }
        let ends: [UInt8] = [text.utf8.first, text.utf8.last].compactMap { $0 }
        return isSafe && ends.allSatisfy(Names.isAlphanumeric) ? .number(text) : .text(text)
    }

    package static func texts(_ texts: [String]) -> YAMLValue { .list(texts.map(YAMLValue.text)) }

    /// Creates a mapping of strings, sorted by key.
    package static func texts(_ texts: [String: String]) -> YAMLValue {
        .mapping(texts.sorted { $0.key < $1.key }.map { Entry(key: $0.key, value: .text($0.value)) })
    }

    /// Accesses a key of a mapping. Assigning nil removes the key, and assigning to a non-mapping value replaces it
    /// with a mapping.
    package subscript(key: String) -> YAMLValue? {
        get { entries.first { $0.key == key }?.value }
        set {
            var entries = entries
            let index = entries.firstIndex { $0.key == key }
            switch (index, newValue) {
            case (let index?, let value?): entries[index].value = value
            case (let index?, nil): entries.remove(at: index)
            case (nil, let value?): entries.append(Entry(key: key, value: value))
            case (nil, nil): break
            }
            self = .mapping(entries)
        }
    }

    /// Sets the value at a key path, creating intermediate mappings as needed.
    package mutating func set(_ path: [String], to value: YAMLValue) {
        guard let key = path.first else { return self = value }
        var below = self[key] ?? .mapping([])
        below.set(Array(path.dropFirst()), to: value)
        self[key] = below
    }

    /// The value as single-line YAML in flow style.
    package var flow: String {
        switch self {
        case .mapping(let entries):
            "{ \(entries.map { "\(YAMLWriter.scalar($0.key)): \($0.value.flow)" }.joined(separator: ", ")) }"
        case .list(let items): "[\(items.map(\.flow).joined(separator: ", "))]"
        default: String(YAMLWriter.write(self, doublingDollars: false).dropLast())
        }
    }

    /// The value as a YAML document in block style.
    package var block: String { YAMLWriter.write(self, doublingDollars: false) }

    package var entries: [Entry] {
        if case .mapping(let entries) = self { entries } else { [] }
    }

    package var items: [YAMLValue] {
        if case .list(let items) = self { items } else { [] }
    }

    package var text: String? {
        switch self {
        case .text(let text), .number(let text): text
        default: nil
        }
    }

    package var isEmpty: Bool {
        switch self {
        case .list(let items): items.isEmpty
        case .mapping(let entries): entries.isEmpty
        default: false
        }
    }

    /// Sets a key unless it already has a value.
    package mutating func setDefault(_ key: String, _ value: YAMLValue) {
        if self[key] == nil { self[key] = value }
    }
}
