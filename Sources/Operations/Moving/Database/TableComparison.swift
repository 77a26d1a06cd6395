import Escaping
import Import
import Planning
import Systems

/// The checksums of one database, by table name. A missing table has none.
typealias TableChecksums = [String: UInt64]

/// Compares a database's rows on this host with those on the old server, and with those on a second Galera member.
struct TableComparison: Sendable {
    /// One server's copy of the database.
    struct Copy: Sendable {
        var place: String
        var client: Command
    }

    /// A table whose checksum in another copy is not the same as on this host.
    struct Mismatch: Sendable {
        var table: String
        var copy: Copy
    }

    struct Outcome: Sendable {
        /// The error for the first table whose rows differ, or nil if all are equal.
        var difference: Failure?
        /// The checksums on the move's source.
        var source: TableChecksums
    }

    private let sql: MoveSQL
    private let database: String
    private let local: Copy
    private let others: [Copy]

    init(sql: MoveSQL, database: String) async throws {
        let options = ["--quick", database]
        var others = [Copy(place: "the old server", client: sql.client(on: .oldServer, options: options))]
        if sql.context.request.target == .estate, let member = try await Self.secondMember(sql) {
            let client = try sql.ownerClient(of: database, member: member, options: options)
            others.append(Copy(place: "the database member at \(member)", client: client))
        }
        self.sql = sql
        self.database = database
        self.others = others
        local = Copy(place: "the estate", client: try sql.ownerClient(of: database, options: options))
    }

    private static func secondMember(_ sql: MoveSQL) async throws -> String? {
        let query = """
            SELECT variable_value, @@wsrep_node_incoming_address FROM information_schema.global_status
            WHERE variable_name = 'WSREP_INCOMING_ADDRESSES'
            """
        guard let row = try await sql.rows(query, on: .estate).first, row.count == 2 else { return nil }
        return row[0].splitBytes(at: ",").first { $0 != row[1] }?.bytes(before: ":")
    }

    func compare(_ tables: [DatabaseTable]) async throws -> Outcome {
        let sums = try await checksums(of: tables)
        let source = sql.context.request.source == .estate ? local : others[0]
        let own = sums[local.place] ?? [:]
        let names = tables.filter { $0.kind == .table }.map(\.name)
        let mismatches = others.flatMap { (copy: Copy) -> [Mismatch] in
            let theirs = sums[copy.place] ?? [:]
            return names.filter { own[$0] == nil || own[$0] != theirs[$0] }.map { Mismatch(table: $0, copy: copy) }
        }
        return Outcome(difference: try await difference(among: mismatches), source: sums[source.place] ?? [:])
    }

    private func difference(among mismatches: [Mismatch]) async throws -> Failure? {
        // Versions and engines may store equal rows differently, so a checksum proves only equality.
        for mismatch in mismatches {
            async let own = digest(of: mismatch.table, in: local)
            let other = try await digest(of: mismatch.table, in: mismatch.copy)
            if try await own == other { continue }
            return Failure(
                .failed,
                "the table \(database).\(mismatch.table) differs between \(mismatch.copy.place) and the estate",
                next: "stop anything else that writes to it. If the old server is in a Galera cluster, make sure that "
                    + "no member has `server_id=1`. Then copy the database again."
            )
        }
        return nil
    }

    /// Returns the checksums of all copies, by their places.
    func checksums(of tables: [DatabaseTable]) async throws -> [String: TableChecksums] {
        try await withThrowingTaskGroup(of: [String: TableChecksums].self) { group in
            for copy in [local] + others {
                group.addTask { [copy.place: try await sql.checksums(of: tables, in: database, from: copy)] }
            }
            var byPlace: [String: TableChecksums] = [:]
            for try await result in group { byPlace.merge(result) { first, _ in first } }
            return byPlace
        }
    }

    private func digest(of table: String, in copy: Copy) async throws -> String {
        var client = copy.client
        client.input = "SET time_zone = '+00:00'; SELECT * FROM \(Quote.sqlName(table))"
        // On Debian 13, /tmp is in memory.
        let sort = Command("env", ["LC_ALL=C", "sort", "-T", sql.context.home])
        let pipeline = MoveContext.pipeline([client, sort, Command("sha256sum")])
        return try await sql.context.check(pipeline, "reading \(database).\(table) failed in \(copy.place)").output
    }
}

extension MoveSQL {
    /// - Parameter names: the tables to read, or nil for all.
    func checksums(of database: String, on side: MoveSide, only names: [String]? = nil) async throws -> TableChecksums {
        guard names?.isEmpty != true else { return [:] }
        let wanted = try await tables(of: database, on: side).filter { names?.contains($0.name) ?? true }
        let client = try contentClient(of: database, on: side, options: [database])
        let copy = TableComparison.Copy(place: context.title(of: side), client: client)
        return try await checksums(of: wanted, in: database, from: copy)
    }

    fileprivate func checksums(of tables: [DatabaseTable], in database: String, from copy: TableComparison.Copy)
        async throws -> TableChecksums
    {
        let names = tables.filter { $0.kind == .table }.map(\.name)
        guard !names.isEmpty else { return [:] }
        let statement = "CHECKSUM TABLE " + names.map(Quote.sqlName).joined(separator: ", ")
        var found: [[String]] = []
        // A Galera member that is still applying the last rows rejects a synchronized read after a few seconds.
        for attempt in 1...20 {
            do {
                found = try await rows(statement, by: copy.client, at: copy.place, timeout: Self.longTimeout)
                break
            } catch let failure as Failure where attempt < 20 && MariaDBError(failure) == .lockWaitTimeout {
                continue
            }
        }
        var sums: TableChecksums = [:]
        for row in found where row.count == 2 { sums[row[0].trimmingBytePrefix("\(database).")] = UInt64(row[1]) }
        return sums
    }
}
