import Escaping
import Estate

/// A long-running schema change or replicated transaction. Galera commits in order, so later writes wait for it.
package struct SlowStatement: Sendable, Equatable, Codable {
    /// The seconds for which a statement must run before it is reported as slow.
    package static let minimumSeconds = 5
    private static let summaryLength = 160

    /// The statement without its literal values.
    package var text: String
    /// The default database of the statement's session.
    package var database: String?
    /// The first table that the statement names.
    package var table: String?
    package var seconds: Int
    /// MariaDB's name for the statement's current step, such as `copy to tmp table`.
    package var stage: String

    package init(_ text: String, database: String? = nil, seconds: Int, stage: String = "") {
        self.text = text
        self.database = database
        self.seconds = seconds
        self.stage = stage
        table = Self.table(in: text)
    }

    /// Whether the statement is DDL, which Galera runs on all members at once while nothing else commits.
    package var isSchemaChange: Bool {
        let words = text.split(separator: " ").prefix(5).map { $0.uppercased() }
        switch words.first {
        case "ALTER", "OPTIMIZE", "REPAIR", "RENAME", "TRUNCATE": return true
        case "DROP": return !words.contains("TEMPORARY")
        case "CREATE": return words.contains("INDEX")
        case "ANALYZE": return words.dropFirst().first == "TABLE"
        default: return false
        }
    }

    /// Whether the statement is waiting for a lock or for its turn to commit.
    package var isWaiting: Bool { ["waiting", "acquiring"].contains { stage.lowercased().hasPrefix($0) } }

    /// The statement that the others are most likely waiting for: the oldest of those that do not wait themselves.
    package static func culprit(among statements: [SlowStatement]) -> SlowStatement? {
        let slow = statements.filter { $0.seconds >= minimumSeconds }.sorted { $0.seconds > $1.seconds }
        return slow.first { !$0.isWaiting } ?? slow.first
    }

    package var summary: String {
        let shown = text.count > Self.summaryLength ? "\(text.prefix(Self.summaryLength)) …" : text
        guard let table else { return "\"\(shown)\"" + (database.map { " in the database \($0)" } ?? "") }
        let prefix = table.contains(".") ? "" : database.map { "\($0)." } ?? ""
        return "\"\(shown)\" on the table \(prefix)\(table)"
    }

    var summaryWithTime: String { "\(summary) (\(Age.text(seconds)) so far\(isWaiting ? ", \(stage)" : ""))" }

    private static func table(in text: String) -> String? {
        let introductions: Set = ["TABLE", "FROM", "INTO", "UPDATE", "ON", "TRUNCATE"]
        let modifiers: Set = ["TABLE", "IF", "NOT", "EXISTS", "IGNORE", "LOW_PRIORITY"]
        let rest = words(of: text).drop { !introductions.contains($0.uppercased()) }.dropFirst()
        return rest.first { !modifiers.contains($0.uppercased()) }.map { $0.replacingBytes("`", with: "") }
    }

    private static func words(of text: String) -> [String] {
        var isQuoted = false
        return text.utf8.split { byte in
            if byte == UInt8(ascii: "`") { isQuoted.toggle() }
            return !isQuoted && " (,;".utf8.contains(byte)
        }.map { String(decoding: $0, as: UTF8.self) }
    }
}
