import Escaping

/// Reads the backup of one of the estate's databases on its way into a server. It performs no I/O.
package struct DatabaseBackupFilter {
    private static let comment = "-- "
    /// The dump has its GTID position as a comment, so that a normal load ignores it.
    private static let position = "\(comment)SET GLOBAL gtid_slave_pos="
    /// `dump.sh` writes this line for each view that it leaves out, with the name in hexadecimal.
    private static let skippedView = "\(comment)Broken view "

    private static let alteration = "ALTER DATABASE "

    private let setsPosition: Bool
    /// Earlier backups name their database where they switch its collation for a stored program.
    private let namedAlteration: String
    private var triggers: TriggerHeader
    private var splitter = DumpLine.Splitter()
    /// The names of the views that did not work when the backup was made.
    package private(set) var skippedViews: [String] = []

    /// - Parameters:
    ///   - database: the name of the database that was dumped.
    ///   - setsPosition: whether the load sets the server's replication position to that of the backup.
    package init(database: String, setsPosition: Bool = false) {
        self.setsPosition = setsPosition
        namedAlteration = "\(Self.alteration)\(Quote.sqlName(database)) "
        triggers = TriggerHeader(database: database)
    }

    /// Reads the next part of the dump, and returns the bytes to pass on.
    package mutating func read(_ bytes: [UInt8]) -> [UInt8] {
        var sql: [UInt8] = []
        for line in splitter.split(bytes) {
            if let name = line.text(after: Self.skippedView).flatMap(Self.decoded) { skippedViews.append(name) }
            // Earlier backups lock each table, which then cannot use the sequence in a column's default.
            if line.starts(with: "LOCK TABLES "), line.ends(with: " WRITE;") { continue }
            if line.starts(with: namedAlteration) {
                sql += Self.alteration.utf8
                sql += line.bytes.dropFirst(namedAlteration.utf8.count)
                continue
            }
            let isPosition = setsPosition && line.starts(with: Self.position)
            sql += triggers.unqualified(line).dropFirst(isPosition ? Self.comment.utf8.count : 0)
        }
        return sql
    }

    /// The bytes to pass on after the last part.
    package var ending: [UInt8] { splitter.pending }

    private static func decoded(_ digits: ArraySlice<UInt8>) -> String? {
        guard !digits.isEmpty, let bytes = Digits.bytes(fromHex: digits) else { return nil }
        return String(validating: bytes, as: UTF8.self)
    }
}
