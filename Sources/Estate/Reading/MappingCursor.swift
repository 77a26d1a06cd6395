/// The entries of a YAML mapping in file order, with helpers that report missing and unknown keys.
struct MappingCursor {
    struct Entry {
        var key: String
        /// A cursor at the key, for reporting errors about the key instead of its value.
        var name: Cursor
        var value: Cursor
    }

    let entries: [Entry]
    let position: Position
    let path: String
    let faults: FaultList

    init(entries: [YAMLNode.Entry], position: Position, path: String, faults: FaultList) {
        self.position = position
        self.path = path
        self.faults = faults
        self.entries = entries.map { entry in
            let below = path.isEmpty ? entry.key : "\(path).\(entry.key)"
            let key = YAMLNode(content: .scalar(entry.key, plain: false), position: entry.position)
            faults.remember(entry.position, of: below)
            return Entry(
                key: entry.key,
                name: Cursor(node: key, path: below, faults: faults),
                value: Cursor(node: entry.value, path: below, faults: faults)
            )
        }
    }

    /// Returns the value of a key, or nil if the key is absent or null.
    subscript(key: String) -> Cursor? {
        entries.first { $0.key == key && !$0.value.node.isNull }?.value
    }

    func require(_ key: String, _ remedy: String) -> Cursor? {
        if let found = self[key] { return found }
        let place = entries.first { $0.key == key }?.name.position ?? position
        let below = path.isEmpty ? key : "\(path).\(key)"
        faults.add("`\(key)` is missing", remedy, path: below, at: place)
        return nil
    }

    func refuseOthers(than known: [String], remedies: [String: String]) {
        for entry in entries where !faults.budget.isExhausted && !known.contains(entry.key) {
            let remedy = remedies[entry.key] ?? Spelling.remedy(for: entry.key, among: known)
            entry.name.fault("unknown key `\(entry.key)`", remedy)
        }
    }
}
