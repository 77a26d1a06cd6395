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
    /// The primary key of the marker row, which only this session writes.
    let row: UInt64
    /// The serial number that identifies this write.
    let number: UInt64

    /// The statement that inserts or updates the marker row.
    var put: String {
        "INSERT INTO \(Self.table(database)) (session,number) VALUES (\(row),\(number))"
            + " ON DUPLICATE KEY UPDATE number=\(number),asked=0"
    }

    /// A statement that affects one row if the write was committed, and none otherwise. It is safe to repeat.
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

    /// Opens the transaction around a write. With `START TRANSACTION` instead, a rollback before the write would leave
    /// the write to commit on its own, without its marker.
    static let open = "SET autocommit=0"
    static let close = "SET autocommit=1"
    static let commit = "COMMIT AND NO CHAIN NO RELEASE"
    static let rollback = "ROLLBACK AND NO CHAIN NO RELEASE"
}
