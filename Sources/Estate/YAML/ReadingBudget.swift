/// What the files of one stack have used of each ``Limit``. Aliases, variables and included files all draw on it.
package final class ReadingBudget {
    fileprivate var spent: [Limit: Int] = [:]
    /// Once a limit is exceeded, readers return nothing, and no further fault is recorded: it would only follow from that one.
    fileprivate(set) package var isExhausted = false
}

extension FaultList {
    /// Adds to the total of a limit.
    ///
    /// - Returns: whether reading may go on.
    package func spend(_ amount: Int, of limit: Limit, at position: Position?) -> Bool {
        let total = budget.spent[limit, default: 0] + amount
        budget.spent[limit] = total
        return check(total, against: limit, at: position)
    }

    /// Charges for another copy of a node, as an alias or `extends` makes it.
    func spend(_ size: YAMLNode.Size, at position: Position) -> Bool {
        spend(size.values, of: .values, at: position) && spend(size.bytes, of: .bytes, at: position)
    }

    /// - Returns: whether reading may go on.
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
        /// The levels of lists and mappings.
        var depth = 0
        /// The longest path of keys.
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
