internal import Crypto
internal import Escaping
internal import Estate
internal import Planning

/// The MariaDB or MySQL of an old server.
package struct OldDatabases: Sendable {
    private struct Row {
        var database: String
        var kind: String
        var object: String
        var detail: String
    }

    /// Something that is different in Galera.
    package struct Finding: Sendable, Equatable, Codable {
        package var database: String
        package var object: String
        package var problem: String
        /// What must run on the old server before a move; nil where nothing must.
        package var statement: String?
    }

    struct Login: Hashable {
        var database: String
        var account: String
        var password: String

        var user: String { String(account.prefix { $0 != "@" }) }
    }

    private let rows: [Row]

    init(_ lines: [String]) {
        rows = lines.compactMap { line in
            let fields = line.split(separator: "\t", omittingEmptySubsequences: false).map(String.init)
            guard fields.count == 4 else { return nil }
            return Row(database: fields[0], kind: fields[1], object: fields[2], detail: fields[3])
        }
    }

    /// Nil where none answers root.
    package var version: String? { rows.first { $0.kind == "server" }?.object }

    /// Whether it can be followed without a restart.
    package var logsChanges: Bool { rows.contains { $0.kind == "server" && $0.detail == "1" } }

    /// In bytes.
    package var sizes: [String: Int] {
        rows.filter { $0.kind == "size" }.reduce(into: [:]) {
            $0[$1.database] = min(1 << 50, max(0, Int($1.detail) ?? 0))
        }
    }

    /// The server keeps hashes. A word of an application's settings that has such a hash is its password, and tells its databases.
    func logins(in texts: [String]) -> [Login] {
        let words = Set(
            texts
                + ["'", "\"", " \t=", ":@/;&="].flatMap { marks in
                    texts.flatMap { $0.split { marks.contains($0) || $0.isNewline }.map(String.init) }
                }
        )
        let hashes = words.filter { $0.utf8.count <= 128 }.reduce(into: [String: String]()) {
            $0[
                "*"
                    + Planning.Digest.hex(
                        Array(Insecure.SHA1.hash(data: Array(Insecure.SHA1.hash(data: Array($1.utf8)))))
                    ).uppercased()
            ] = $1
        }
        let sizes = sizes
        return rows.filter { $0.kind == "user" && sizes[$0.database] != nil }.compactMap { row in
            hashes[row.detail].map { Login(database: row.database, account: row.object, password: $0) }
        }.filter { words.contains($0.user) && words.contains($0.database) }
    }

    func databases(of account: String) -> Set<String> {
        Set(rows.filter { $0.kind == "user" && $0.object == account }.map(\.database))
    }

    package func findings(of databases: [String]) -> [Finding] {
        rows.filter { databases.contains($0.database) || $0.database.isEmpty && !databases.isEmpty }.compactMap { row in
            let name = [row.database, row.object].map(Quote.sqlName).joined(separator: ".")
            func finding(_ problem: String, _ statement: String? = nil) -> Finding {
                Finding(database: row.database, object: row.object, problem: problem, statement: statement)
            }
            switch row.kind {
            case "engine":
                return finding(
                    "\(row.detail) has no transactions, so it cannot be dumped while it is written to",
                    "ALTER TABLE \(name) ENGINE=InnoDB;"
                )
            case "key":
                let key =
                    row.detail == "NULL"
                    ? "trivet_id BIGINT AUTO_INCREMENT PRIMARY KEY INVISIBLE"
                    : "PRIMARY KEY (\(Quote.sqlName(row.detail)))"
                return finding("Galera needs a primary key", "ALTER TABLE \(name) ADD \(key);")
            case "sequence": return finding("Galera refuses a sequence with a cache", "ALTER SEQUENCE \(name) NOCACHE;")
            case "collation":
                return finding(
                    "MariaDB before 11.4 lacks \(row.detail)",
                    "ALTER TABLE \(name) CONVERT TO CHARACTER SET utf8mb4 COLLATE utf8mb4_unicode_ci;"
                )
            case "definer":
                return finding(
                    "its definer \(row.detail) is not here; `move` and `db follow` make it the database's user"
                )
            case "event": return finding("no events run here: write it below `jobs:`")
            case "setting": return finding("it is `\(row.detail)` there, and MariaDB's default here")
            default: return nil
            }
        }
    }
}
