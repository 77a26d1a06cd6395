package import Planning
import Systems

/// Replaces the tables of one database with those of another.
package struct DatabaseReplacer: Sendable {
    private let replacement: DatabaseReplacement
    private let members: [String]
    private let hosts: any HostAccess
    private let time: Stopwatch
    private let report: Reporter

    /// Prepares a table swap. `members` lists the database hosts: the first runs the swap, and any of them can confirm
    /// the result.
    package init(
        _ replacement: DatabaseReplacement,
        on members: [String],
        of hosts: any HostAccess,
        time: Stopwatch = Stopwatch(),
        report: @escaping Reporter
    ) {
        self.replacement = replacement
        self.members = members
        self.hosts = hosts
        self.time = time
        self.report = report
    }

    private var undo: String {
        let table = replacement.table.map { " --table \($0)" } ?? ""
        return "`trivet db replace \(replacement.database) \(replacement.aside)\(table)` undoes it"
    }

    /// Swaps in the replacement tables, and then requests a backup.
    ///
    /// - Parameter save: requests a new backup. It is called whenever tables may have been swapped, because earlier
    ///   backups and binary logs of the database do not contain the new tables.
    /// - Returns: a message for the operator that describes the result.
    package func run(thenSaving save: () async -> Void) async throws -> String {
        let database = replacement.database
        let other = replacement.other
        await report("swapping the tables once the statements that use them have finished")
        let result = try await exchange()
        let isRefused = result.errors.contains("(\(DatabaseReplacement.refusal))")
        if !isRefused { await save() }
        guard !result.succeeded else {
            return "\(database) is replaced" + (result.lines.last == "1" ? "; \(undo)" : "")
        }
        let copying =
            "copy the rows that you need: `trivet db shell \(database) --root`, INSERT INTO … SELECT * FROM \(other).…;"
            + " or replace table by table: trivet db dump \(other) | trivet db load \(database) --root"
        throw Failure(
            .refused,
            "the tables of \(other) cannot replace those of \(database)",
            host: members.first,
            words: Failure.tail(result.errors, lines: 1),
            next: isRefused ? copying : next
        )
    }

    private var next: String {
        "run the same command again. If it finds no tables, the replacement has already succeeded, and \(undo)"
    }

    /// Swaps the tables. If the response is lost, it polls the members to learn whether the swap happened.
    private func exchange() async throws -> CommandResult {
        do { return try await hosts.run(replacement.command, on: members.first ?? "") } catch var failure as Failure
            where failure.isLostResponse
        {
            await report("\(failure.what): checking whether the tables were swapped")
            // Poll for 75 seconds, because the swap may wait up to a minute for running statements to release the
            // tables.
            return try await time.poll(within: .seconds(75), every: .seconds(1)) {
                for member in members {
                    guard let seen = try? await hosts.run(replacement.look, on: member) else { continue }
                    if seen.succeeded, seen.lines.last == "1" { return .done(seen) }
                }
                return .waiting(nil)
            } late: { _ in
                failure.next = next
                throw failure
            }
        }
    }
}
