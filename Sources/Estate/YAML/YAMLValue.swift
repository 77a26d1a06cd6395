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
    /// As it shall be written.
    case number(String)
    case flag(Bool)
    case list([YAMLValue])
    /// Written in this order.
    case mapping([Entry])
    case null
    /// A value behind a tag such as `!override`. It is written in one line.
    case tagged(Tag, YAMLValue)
    /// A list or a mapping that is written in one line.
    case inline(YAMLValue)

    package enum Tag: String, Sendable {
        /// Compose removes what earlier files have set.
        case reset
        /// Compose replaces what earlier files have set, instead of merging it.
        case override
        /// The estate file refers to a secret by its name.
        case secret
    }

    package static func secret(named name: String) -> YAMLValue { .tagged(.secret, .text(name)) }

    package static func texts(_ texts: [String]) -> YAMLValue { .list(texts.map(YAMLValue.text)) }

    /// Sorted by key.
    package static func texts(_ texts: [String: String]) -> YAMLValue {
        .mapping(texts.sorted { $0.key < $1.key }.map { Entry(key: $0.key, value: .text($0.value)) })
    }

    /// A key of a mapping; nil removes it. Anything else becomes a mapping when a key is set.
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

    /// Sets a value below several keys, making the mappings on the way.
    package mutating func set(_ path: [String], to value: YAMLValue) {
        guard let key = path.first else { return self = value }
        var below = self[key] ?? .mapping([])
        below.set(Array(path.dropFirst()), to: value)
        self[key] = below
    }

    /// In one line.
    package var flow: String {
        switch self {
        case .mapping(let entries):
            "{ \(entries.map { "\(YAMLWriter.scalar($0.key)): \($0.value.flow)" }.joined(separator: ", ")) }"
        case .list(let items): "[\(items.map(\.flow).joined(separator: ", "))]"
        default: String(YAMLWriter.write(self, doublingDollars: false).dropLast())
        }
    }

    /// As a file.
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

    /// Sets a key that is not there yet.
    package mutating func setDefault(_ key: String, _ value: YAMLValue) {
        if self[key] == nil { self[key] = value }
    }
}
