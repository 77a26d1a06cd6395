/// A one-based line and column in a file.
package struct Position: Sendable, Equatable {
    package var line: Int
    package var column: Int
    /// The source file, which is needed when a document is merged from several files.
    var file: String?
}

/// A parsed YAML value with its source position. Scalars remain strings, and are not yet interpreted as numbers or
/// booleans.
package struct YAMLNode: Sendable {
    package struct Entry: Sendable {
        package var key: String
        package var position: Position
        package var value: YAMLNode
    }

    enum Content: Sendable {
        /// A scalar. `plain` means that it is unquoted, and so may represent null, a number or a boolean.
        case scalar(String, plain: Bool)
        case list([YAMLNode])
        case mapping([Entry])
    }

    var content: Content
    /// The node's custom tag, such as `!secret`. Standard YAML tags are stored as nil.
    var tag: String?
    package var position: Position

    var isNull: Bool {
        guard tag == nil, case .scalar(let text, plain: true) = content else { return false }
        return ["", "~", "null", "Null", "NULL"].contains(text)
    }

    /// Sets a key of a mapping, or removes it if `value` is nil.
    mutating func set(_ key: String, to value: YAMLNode?) {
        guard case .mapping(var entries) = content else { return }
        switch (entries.firstIndex { $0.key == key }, value) {
        case (let index?, let value?): entries[index].value = value
        case (let index?, nil): entries.remove(at: index)
        case (nil, let value?): entries.append(Entry(key: key, position: value.position, value: value))
        case (nil, nil): break
        }
        content = .mapping(entries)
    }

    /// Sets many keys of a mapping in linear time.
    ///
    /// - Parameter value: combines a key's current value with the new entry, or returns nil to remove the key.
    mutating func set(_ changes: [Entry], to value: (YAMLNode?, Entry) -> YAMLNode?) {
        var all: [Entry?] = entries
        var indices = Dictionary(zip(entries.map(\.key), 0...)) { first, _ in first }
        for change in changes {
            let index = indices[change.key] ?? all.count
            if index == all.count { all.append(nil) }
            indices[change.key] = index
            let present = all[index]
            all[index] = value(present?.value, change).map {
                Entry(key: change.key, position: present?.position ?? change.position, value: $0)
            }
        }
        content = .mapping(all.compactMap(\.self))
    }

    /// The node's type for error messages, such as "a list" or "a mapping".
    var kind: String {
        switch content {
        case .scalar: isNull ? "nothing" : "a single value"
        case .list: "a list"
        case .mapping: "a mapping"
        }
    }
}

/// Accessors for reading an unvalidated YAML document without recording errors.
extension YAMLNode {
    /// Parses YAML, or returns nil if it is invalid. The errors are discarded, since `trivet check` reports them.
    package static func read(_ text: String) -> YAMLNode? { YAMLText.read(text, faults: FaultList(file: "")) }

    package var entries: [Entry] { if case .mapping(let entries) = content { entries } else { [] } }
    package var items: [YAMLNode] { if case .list(let items) = content { items } else { [] } }
    package var text: String? { if case .scalar(let text, _) = content { text } else { nil } }
    package subscript(key: String) -> YAMLNode? { entries.first { $0.key == key }?.value }
}
