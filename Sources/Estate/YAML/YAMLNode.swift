/// A place in a file, counted from 1.
package struct Position: Sendable, Equatable {
    package var line: Int
    package var column: Int
    /// Of a document that is made of several files.
    var file: String?

    package init(line: Int, column: Int) {
        self.line = line
        self.column = column
    }
}

/// A YAML document as it was written: every value keeps its place, and no text has become a number or a boolean yet.
package struct YAMLNode: Sendable {
    package struct Entry: Sendable {
        package var key: String
        package var position: Position
        package var value: YAMLNode
    }

    enum Content: Sendable {
        /// `plain` is a scalar without quotes: only such a one may be null, a number or a boolean.
        case scalar(String, plain: Bool)
        case list([YAMLNode])
        case mapping([Entry])
    }

    var content: Content
    /// A tag of the file's author such as `!secret`; nil for YAML's own.
    var tag: String?
    package var position: Position

    var isNull: Bool {
        guard tag == nil, case .scalar(let text, plain: true) = content else { return false }
        return ["", "~", "null", "Null", "NULL"].contains(text)
    }

    /// Changes a key of a mapping; nil removes it.
    mutating func set(_ key: String, to value: YAMLNode?, at position: Position? = nil) {
        guard case .mapping(var entries) = content else { return }
        switch (entries.firstIndex { $0.key == key }, value) {
        case (let index?, let value?): entries[index].value = value
        case (let index?, nil): entries.remove(at: index)
        case (nil, let value?): entries.append(Entry(key: key, position: position ?? value.position, value: value))
        case (nil, nil): break
        }
        content = .mapping(entries)
    }

    /// Sets many keys of a mapping in linear time.
    ///
    /// - Parameter value: makes a key's value of its present one and the new entry; nil removes the key.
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

    /// As a message names it: "a list", "a text", …
    var kind: String {
        switch content {
        case .scalar: isNull ? "nothing" : "a single value"
        case .list: "a list"
        case .mapping: "a mapping"
        }
    }
}

/// For who reads a file that nobody has checked yet.
extension YAMLNode {
    /// Nil where the text is not valid YAML: `trivet check` says why.
    package static func read(_ text: String) -> YAMLNode? { YAMLText.read(text, faults: FaultList(file: "")) }

    package var entries: [Entry] { if case .mapping(let entries) = content { entries } else { [] } }
    package var items: [YAMLNode] { if case .list(let items) = content { items } else { [] } }
    package var text: String? { if case .scalar(let text, _) = content { text } else { nil } }
    package subscript(key: String) -> YAMLNode? { entries.first { $0.key == key }?.value }
}
