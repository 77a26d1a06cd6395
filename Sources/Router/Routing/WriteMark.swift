import Escaping

/// A marker row that the router commits in the same transaction as a client's write. If the database member fails
/// during the commit, the row's presence on the other members shows whether the write took effect.
///
/// An SQL comment recorded in the binary log would not work: prepared statement executions carry none, and it gives
/// neither the row count nor the insert ID. A transaction without a marker is not enough either: `COMMIT` takes three
/// quarters of a write's time, so most interrupted writes would stay in doubt.
struct WriteMark: Sendable, Equatable {
    /// The database that contains the `trivet_writes` table.
    let database: String
    /// The primary key of the `trivet_writes` row that records this write. No other session writes that row.
    let row: UInt64
    /// The serial number that identifies this write.
    let number: UInt64

    /// The SQL that records this write's serial number in the session's row of the `trivet_writes` table.
    var put: String {
        "INSERT INTO \(Self.table(database)) (session,number) VALUES (\(row),\(number))"
            + " ON DUPLICATE KEY UPDATE number=\(number),asked=0"
    }

    /// The SQL that checks whether an interrupted write was committed: it affects one row if so, and none otherwise. It
    /// is safe to repeat.
    var ask: String {
        "UPDATE \(Self.table(database)) SET asked=asked+1 WHERE session=\(row) AND number=\(number)"
    }

    static func make(in database: String) -> String {
        "CREATE TABLE IF NOT EXISTS \(table(database)) (session BIGINT UNSIGNED PRIMARY KEY,number BIGINT UNSIGNED NOT NULL,"
            + "asked INT UNSIGNED NOT NULL DEFAULT 0,"
            + "at TIMESTAMP NOT NULL DEFAULT CURRENT_TIMESTAMP ON UPDATE CURRENT_TIMESTAMP) ENGINE=InnoDB"
    }

    /// Returns the statement that deletes marker rows older than a day. A live session's next write recreates its row.
    static func tidy(_ database: String) -> String {
        "DELETE FROM \(table(database)) WHERE at<NOW()-INTERVAL 1 DAY LIMIT 1000"
    }

    private static func table(_ database: String) -> String {
        "\(Quote.sqlName(database)).trivet_writes"
    }

    /// The SQL that opens a transaction around a client's write and its record in `trivet_writes`. `START TRANSACTION`
    /// would be unsafe: after an early rollback, the write would autocommit without that record.
    static let open = "SET autocommit=0"
    static let close = "SET autocommit=1"
    static let commit = "COMMIT AND NO CHAIN NO RELEASE"
    static let rollback = "ROLLBACK AND NO CHAIN NO RELEASE"
}
