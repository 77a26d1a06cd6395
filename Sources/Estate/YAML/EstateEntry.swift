import Escaping

/// A key or a list item of the estate file.
package struct EstateEntry: Sendable, Equatable, Codable {
    /// The keys that lead to the entry, or to the list that contains it.
    package let path: [String]
    /// The value of a list item. It identifies the item, because positions in a list change.
    let item: String?

    package init(_ path: [String], item: YAMLNode? = nil) {
        self.path = path
        self.item = item?.sourceText()
    }

    package var key: String { path.joined(separator: ".") }

    /// Returns the entry's value in a form that ignores layout and comments, or nil if the file lacks the entry.
    package func value(in text: String) -> String? { YAMLNode.read(text).flatMap { find(in: $0) }?.value.sourceText() }

    func find(in root: YAMLNode) -> (start: Position, value: YAMLNode)? {
        let parent: YAMLNode? = root.node(at: item == nil ? Array(path.dropLast()) : path)
        if let item {
            guard let found = parent?.items.first(where: { $0.sourceText() == item }) else { return nil }
            return (found.position, found)
        }
        guard let found = parent?.entries.first(where: { $0.key == path.last }) else { return nil }
        return (found.position, found.value)
    }
}

extension YAMLNode {
    package func node(at path: [String]) -> YAMLNode? { path.reduce(YAMLNode?.some(self)) { $0?[$1] } }

    /// Returns the value as one line of YAML that keeps its tags, numbers and booleans.
    ///
    /// - Parameter isEmptyNull: whether to write empty lists and mappings as null. In block style, they read as null.
    func sourceText(isEmptyNull: Bool = false) -> String {
        let prefix: String = tag.map { "\($0) " } ?? ""
        switch content {
        case .scalar(let text, let plain):
            let isWord: Bool = text.utf8.allSatisfy { $0.isAlphanumeric || "._/-".utf8.contains($0) }
            return isNull ? "null" : prefix + (plain && isWord ? text : Quote.yaml(text))
        case .list(let items):
            let values: [String] = items.map { $0.sourceText(isEmptyNull: isEmptyNull) }
            return isEmptyNull && values.isEmpty ? "null" : "\(prefix)[\(values.joined(separator: ", "))]"
        case .mapping(let entries):
            let pairs: [String] = entries.map {
                "\(YAMLWriter.scalar($0.key)): \($0.value.sourceText(isEmptyNull: isEmptyNull))"
            }
            return isEmptyNull && pairs.isEmpty ? "null" : "\(prefix){ \(pairs.joined(separator: ", ")) }"
        }
    }

    func without(_ path: [String], item: String?) -> YAMLNode {
        var node = self
        if let key = path.first {
            let isLast: Bool = path.count == 1 && item == nil
            node.set(key, to: isLast ? nil : self[key]?.without(Array(path.dropFirst()), item: item))
        } else if let index = items.firstIndex(where: { $0.sourceText() == item }) {
            var rest: [YAMLNode] = items
            rest.remove(at: index)
            node.content = .list(rest)
        }
        return node
    }
}
