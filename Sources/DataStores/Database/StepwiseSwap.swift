import Escaping
import FoundationEssentials
import Planning
import Systems

/// Replaces the tables of a database in many short statements, because Galera blocks all commits during each.
///
/// All old tables leave before the first new one arrives, and the accounts that could write meanwhile are locked. The
/// comment of the database that receives the old tables records which half is under way, so that a later run can finish
/// it. See docs/internals/backups.md, "Swapping many tables".
struct StepwiseSwap: Sendable {
    /// The state of the two databases.
    struct Survey: Sendable {
        var currentTables = 0
        var otherTables = 0
        /// The replacement that an earlier run has begun.
        var unfinished: Unfinished?
    }

    struct Unfinished: Sendable {
        var other: String
        var aside: String
        /// Whether all old tables have left.
        var isFilling: Bool

        /// The plan of a whole stack must also find the old tables under the name that it has recorded.
        func isContinued(by replacement: Replacement) -> Bool {
            guard replacement.table == nil, other == replacement.other else { return false }
            return replacement.isAlone || aside == replacement.aside
        }
    }

    /// Runs SQL as root on a member, and returns the rows.
    typealias Query = @Sendable (String) async throws -> [String]

    let replacement: DatabaseReplacement
    let query: Query
    /// Runs SQL on the other members, each of which has its own sessions.
    var others: [Query] = []

    private var writers: WriterAccounts { WriterAccounts(database: replacement.database) }

    /// Whether locking accounts stops all writes, except for those of the hosts' administrators.
    func canLockWriters() async throws -> Bool { try await rows(writers.exceptions).isEmpty }

    func survey() async throws -> Survey {
        let count = { (name: String) -> String in
            "(SELECT CONCAT(COUNT(*)) FROM information_schema.tables "
                + "WHERE table_schema = \(Quote.sqlString(name)) AND table_type <> 'VIEW')"
        }
        let found: [[String]] = try await rows(
            """
            SELECT JSON_ARRAY(\(count(replacement.database)), \(count(replacement.other))) AS table_counts;
            SELECT JSON_ARRAY(schema_name, schema_comment) FROM information_schema.schemata
            WHERE \(replacement.isUnfinishedSwap);
            """
        )
        let counts: [Int] = (found.first ?? []).compactMap { Int($0) }
        var survey = Survey(currentTables: counts.first ?? 0, otherTables: counts.last ?? 0)
        if let record = found.dropFirst().first, record.count == 2 {
            let fields: [String] = record[1].splitBytes(at: "/", keepingEmpty: true)
            let other: String = fields.dropFirst(2).first ?? ""
            survey.unfinished = Unfinished(other: other, aside: record[0], isFilling: fields.last == "in")
        }
        return survey
    }

    /// Returns the unfinished swaps of all databases.
    static func allUnfinished(asking query: Query) async throws -> [Replacement] {
        let lines: [String] = try await query("SET NAMES utf8mb4;\n\(LoadTarget.synced)\n\(UnfinishedSwap.listing)")
        let swaps: [UnfinishedSwap] = try lines.compactMap { try UnfinishedSwap(line: $0) }
        return swaps.map { Replacement(name: $0.name, other: $0.other, aside: $0.aside) }
    }

    /// Begins the swap or continues it. Returns whether old tables have been set aside.
    func run(report: (String) -> Void) async throws -> Bool {
        let aside = Quote.sqlName(replacement.aside)
        let unfinished: Unfinished? = try await survey().unfinished
        if unfinished == nil { _ = try await send("CREATE DATABASE \(aside) CHARACTER SET utf8mb4 \(mark("out"));") }
        let accounts: [[String]] = try await rows(writers.listing)
        try await lock(accounts)
        if unfinished?.isFilling != true {
            try await moveAll(from: replacement.database, to: replacement.aside, report: report)
            _ = try await send("ALTER DATABASE \(aside) \(mark("in"));")
        }
        try await moveAll(from: replacement.other, to: replacement.database, report: report)
        let unlocking: String = WriterAccounts.setting(accounts, isLocked: false)
        return try await send("\(unlocking)ALTER DATABASE \(aside) COMMENT '';\n\(replacement.tidying)").last == "1"
    }

    private func lock(_ accounts: [[String]]) async throws {
        guard !accounts.isEmpty else { return }
        _ = try await send(WriterAccounts.setting(accounts, isLocked: true))
        for member in [query] + others { _ = try await send(WriterAccounts.disconnecting(accounts), to: member) }
    }

    private func mark(_ direction: String) -> String {
        let fields: [String] = [DatabaseNames.swapping, replacement.database, replacement.other, direction]
        return "COMMENT \(Quote.sqlString(fields.joined(separator: "/")))"
    }

    private func moveAll(from origin: String, to destination: String, report: (String) -> Void) async throws {
        let names: [String] = try await rows(TableRename.listing(of: origin)).compactMap(\.first)
        var moved = 0
        for batch in TableRename.batches(of: names) {
            let renames: [TableRename] = batch.map { TableRename(table: $0, origin: origin, destination: destination) }
            _ = try await send(TableRename.statement(renames))
            moved += batch.count
            report("moved \(moved) of \(names.count) tables from \(origin) to \(destination)")
        }
    }

    private func send(_ statements: String) async throws -> [String] { try await send(statements, to: query) }

    private func send(_ statements: String, to member: Query) async throws -> [String] {
        try await member("SET NAMES utf8mb4;\n\(LoadTarget.synced)\n\(statements)")
    }

    private func rows(_ queries: String) async throws -> [[String]] {
        let lines: [String] = try await send(queries)
        return try lines.map { try JSONDecoder().decode([String].self, from: Data($0.utf8)) }
    }
}
