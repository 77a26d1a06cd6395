import Crypto
import Escaping
import Estate
import Planning

/// The databases, accounts and settings that were found in an old server's MariaDB or MySQL.
package struct OldDatabases: Sendable {
    /// One row of the query that inspects the old database server. The meaning of `object` and `detail` depends on the
    /// row's `kind`.
    private struct Row {
        enum Kind: String {
            case server, size, user, engine, key, sequence, collation, definer, event, setting
            case cachedSequence = "cached-sequence"
        }

        var database: String
        var kind: Kind
        var object: String
        var detail: String
    }

    /// An object or setting that would behave differently in Galera.
    package struct Finding: Sendable, Equatable, Codable {
        package var database: String
        package var object: String
        package var problem: String
        /// The SQL that must run on the old server before a move, if any.
        package var statement: String?
    }

    struct Login: Hashable {
        var database: String
        var account: String
        var password: String

        var user: String { String(account.prefix { $0 != "@" }) }
    }

    /// Reported sizes are capped so that sums of them cannot overflow.
    private static let maximumBytes = 1 << 50
    private static let maximumPasswordBytes = 128

    private let rows: [Row]

    init(_ lines: [String]) {
        rows = lines.compactMap { line in
            let fields = line.split(separator: "\t", omittingEmptySubsequences: false).map(String.init)
            guard fields.count == 4, let kind = Row.Kind(rawValue: fields[1]) else { return nil }
            return Row(database: fields[0], kind: kind, object: fields[2], detail: fields[3])
        }
    }

    /// The database server's version, or nil if root cannot connect to one.
    package var version: String? { rows.first { $0.kind == .server }?.object }

    /// Whether the binary log and server ID allow replication to start without a restart.
    package var logsChanges: Bool { rows.contains { $0.kind == .server && $0.detail == "1" } }

    /// The size of each database, in bytes.
    package var sizes: [String: Int] {
        rows.filter { $0.kind == .size }.reduce(into: [:]) { sizes, row in
            sizes[row.database] = min(Self.maximumBytes, max(0, Int(row.detail) ?? 0))
        }
    }

    package func sequences(in database: String) -> [String] {
        rows.filter { $0.kind == .sequence && $0.database == database }.map(\.object)
    }

    /// Finds the database logins in an application's settings.
    ///
    /// The server stores only password hashes, so this hashes each word of the settings and looks for a match.
    func logins(in texts: [String]) -> [Login] {
        let words = Self.words(in: texts)
        var wordsByHash: [String: String] = [:]
        for word in words where word.utf8.count <= Self.maximumPasswordBytes {
            wordsByHash[Self.nativePasswordHash(of: word)] = word
        }
        let sizes = sizes
        return rows.compactMap { row in
            guard row.kind == .user, sizes[row.database] != nil, let password = wordsByHash[row.detail] else {
                return nil
            }
            let login = Login(database: row.database, account: row.object, password: password)
            return words.contains(login.user) && words.contains(login.database) ? login : nil
        }
    }

    /// Returns the candidate passwords in configuration texts. It splits them at several sets of delimiters, because a
    /// password may be quoted, follow `=` or be part of a URL.
    private static func words(in texts: [String]) -> Set<String> {
        var words = Set(texts)
        for separators in ["'", "\"", " \t=", ":@/;&="] {
            for text in texts {
                words.formUnion(text.split { separators.contains($0) || $0.isNewline }.map(String.init))
            }
        }
        return words
    }

    /// The hash that `mysql_native_password` stores.
    private static func nativePasswordHash(of password: String) -> String {
        let once = Array(Insecure.SHA1.hash(data: Array(password.utf8)))
        let twice = Array(Insecure.SHA1.hash(data: once))
        return "*" + Planning.Digest.hex(twice).uppercased()
    }

    func databases(of account: String) -> Set<String> {
        Set(rows.filter { $0.kind == .user && $0.object == account }.map(\.database))
    }

    package func findings(of databases: [String]) -> [Finding] {
        guard !databases.isEmpty else { return [] }
        // Keep the rows about the given databases, and those without a database name, which apply to the whole server.
        let relevant = rows.filter { row in row.database.isEmpty || databases.contains(row.database) }
        return relevant.compactMap { row in
            let name = [row.database, row.object].map(Quote.sqlName).joined(separator: ".")
            func finding(_ problem: String, _ statement: String? = nil) -> Finding {
                Finding(database: row.database, object: row.object, problem: problem, statement: statement)
            }
            switch row.kind {
            case .engine:
                return finding(
                    "the storage engine \(row.detail) has no transactions, so the table cannot be dumped while it is written to",
                    "ALTER TABLE \(name) ENGINE=InnoDB;"
                )
            case .key:
                let key =
                    row.detail == "NULL"
                    ? "trivet_id BIGINT AUTO_INCREMENT PRIMARY KEY INVISIBLE"
                    : "PRIMARY KEY (\(Quote.sqlName(row.detail)))"
                return finding("Galera needs a primary key", "ALTER TABLE \(name) ADD \(key);")
            case .cachedSequence:
                return finding("Galera refuses a sequence with a cache", "ALTER SEQUENCE \(name) NOCACHE;")
            case .collation:
                return finding(
                    "MariaDB before 11.4 lacks \(row.detail)",
                    "ALTER TABLE \(name) CONVERT TO CHARACTER SET utf8mb4 COLLATE utf8mb4_unicode_ci;"
                )
            case .definer:
                return finding(
                    "its definer \(row.detail) does not exist in the estate; `trivet move` and `trivet db follow` replace it with the database's user"
                )
            case .event: return finding("MariaDB events do not run in the estate: add a job under `jobs:` instead")
            case .setting: return finding("the old server uses `\(row.detail)`, but the estate uses MariaDB's default")
            case .server, .size, .user, .sequence: return nil
            }
        }
    }
}
