/// Tracks how much of each input size ``Limit`` a stack has used, including expanded aliases, variables and included
/// files.
package final class ReadingBudget {
    fileprivate var spent: [Limit: Int] = [:]
    /// Whether a size limit has been exceeded. Parsing then stops, and later errors are dropped because they would only
    /// result from the incomplete parse.
    fileprivate(set) package var isExhausted = false
}

extension FaultList {
    /// Counts an amount towards a limit, and records an error if the total exceeds it.
    ///
    /// - Returns: whether parsing may continue.
    package func spend(_ amount: Int, of limit: Limit, at position: Position?) -> Bool {
        let total = budget.spent[limit, default: 0] + amount
        budget.spent[limit] = total
        return check(total, against: limit, at: position)
    }

    /// Counts a YAML node towards the size limits again when an alias or `extends` copies it.
    func spend(_ size: YAMLNode.Size, at position: Position) -> Bool {
        spend(size.values, of: .values, at: position) && spend(size.bytes, of: .bytes, at: position)
    }

    /// Records an error if an amount exceeds a limit.
    ///
    /// - Returns: whether parsing may continue.
    package func check(_ amount: Int, against limit: Limit, at position: Position?) -> Bool {
        if amount > limit.maximum, !budget.isExhausted {
            record(limit.problem, limit.remedy, at: position)
            budget.isExhausted = true
        }
        return !budget.isExhausted
    }
}

extension YAMLNode {
    struct Size {
        var values = 1
        var bytes = 0
        /// The maximum nesting depth of lists and mappings.
        var depth = 0
        /// The length of the longest key path, in bytes.
        var keyBytes = 0

        fileprivate mutating func add(_ inner: Size, key: String? = nil) {
            let length = key?.utf8.count ?? 0
            values += inner.values + (key == nil ? 0 : 1)
            bytes += inner.bytes + length
            depth = max(depth, inner.depth + 1)
            keyBytes = max(keyBytes, inner.keyBytes + length)
        }
    }

    var size: Size {
        var size = Size(bytes: (text?.utf8.count ?? 0) + (tag?.utf8.count ?? 0))
        for item in items { size.add(item.size) }
        for entry in entries { size.add(entry.value.size, key: entry.key) }
        return size
    }
}
