/// The properties of an SQL statement that determine how the router routes and retries it.
struct Statement: Sendable, Equatable {
    enum Place: Sendable, Equatable {
        /// Any up-to-date database member can run the statement.
        case anywhere
        case writer
        /// The statement refers to the previous one, as `SHOW WARNINGS` does, and must use the same connection.
        case previous
    }

    enum Kind: Sendable, Equatable {
        case read
        /// A single atomic `INSERT`, `UPDATE`, `DELETE` or `REPLACE`.
        case change
        case begin
        case beginReadOnly
        case commit
        case rollback
        case kill(connection: UInt64, query: Bool)
        /// A `SET` or `USE` that changes only the session.
        case setting
        case other

        /// Whether the statement commits an open transaction, explicitly or implicitly.
        var commits: Bool { [.commit, .begin, .beginReadOnly].contains(self) }
    }

    var kind = Kind.other
    var place = Place.writer
    var leaves: UntrackedState = []

    static let unscanned = Statement(kind: .other, place: .writer, leaves: .unscanned)
}

/// The kinds of session state that MariaDB does not report, and that the router thus cannot restore on another member.
struct UntrackedState: OptionSet, Sendable, Hashable {
    let rawValue: UInt16

    static let userVariables = Self(rawValue: 1 << 0)
    static let temporaryTables = Self(rawValue: 1 << 1)
    static let locks = Self(rawValue: 1 << 2)
    static let preparedByName = Self(rawValue: 1 << 3)
    static let handlers = Self(rawValue: 1 << 4)
    static let role = Self(rawValue: 1 << 5)
    static let distributedTransaction = Self(rawValue: 1 << 6)
    static let procedure = Self(rawValue: 1 << 7)
    /// The client changed the `session_track_*` variables, on which the router relies.
    static let tracking = Self(rawValue: 1 << 8)
    /// A statement could not be parsed, because it was too long or its character set makes quotes ambiguous.
    static let unscanned = Self(rawValue: 1 << 9)
    static let cursor = Self(rawValue: 1 << 10)
    static let binlog = Self(rawValue: 1 << 11)
    static let namedLocks = Self(rawValue: 1 << 12)

    /// The kinds of state that force all later statements of the session onto the writer.
    static let binding: Self = [
        .temporaryTables, .locks, .namedLocks, .role, .distributedTransaction, .tracking, .handlers, .binlog,
        .procedure,
        .preparedByName,
    ]

    /// The names of the contained kinds, for metric labels and session lists.
    var names: [String] { Self.named.filter { contains($0.0) }.map(\.1) }

    static let named: [(UntrackedState, String)] = [
        (.userVariables, "user variables"), (.temporaryTables, "temporary tables"), (.locks, "locks"),
        (.preparedByName, "statements prepared by name"), (.handlers, "handlers"), (.role, "role"),
        (.distributedTransaction, "distributed transaction"), (.procedure, "procedure"), (.tracking, "tracking"),
        (.unscanned, "unread statement"), (.cursor, "cursor"), (.binlog, "binlog events"),
        (.namedLocks, "named locks"),
    ]
}
