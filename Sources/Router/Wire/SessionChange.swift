import NIOCore

/// A change of session state, as the server reports it in an OK packet.
enum SessionChange: Sendable, Equatable {
    case variable(name: String, value: String)
    case schema(String)
    case somethingElse(Bool)
    /// The SQL that would restart the transaction with the same characteristics, such as its isolation level.
    case characteristics(String)
    /// Eight transaction state flags: `T` or `I` means an open transaction, `W` a write, and `L` locked tables.
    case transaction(String)

    /// Parses a list of changes. It skips unknown kinds and stops at a truncated entry.
    static func read(_ block: ByteBuffer) -> [SessionChange] {
        var fields = Fields(block)
        var changes: [SessionChange] = []
        while let kind: UInt8 = fields.integer(), let body = fields.block() {
            var inner = Fields(body)
            switch kind {
            case 0:
                while let name = inner.text(), let value = inner.text() {
                    changes.append(.variable(name: name, value: value))
                }
            case 1: inner.text().map { changes.append(.schema($0)) }
            case 2: inner.text().map { changes.append(.somethingElse($0 == "1")) }
            case 4: inner.text().map { changes.append(.characteristics($0)) }
            case 5: inner.text().map { changes.append(.transaction($0)) }
            default: break
            }
        }
        return changes
    }
}
