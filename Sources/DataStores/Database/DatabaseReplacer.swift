package import Planning
package import Systems

/// Puts the tables of another database in the place of one's.
package struct DatabaseReplacer: Sendable {
    private let replacement: DatabaseReplacement
    private let members: [String]
    private let hosts: any HostAccess
    private let time: Stopwatch
    private let report: Reporter

    /// - Parameter members: the hosts of the databases; the first does it, and any of them tells what became of it.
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

    /// - Parameter save: called once tables may have been exchanged: changes that were written down before know nothing of
    ///   those that came.
    /// - Returns: what is true afterwards.
    package func run(thenSaving save: () async -> Void) async throws -> String {
        let database = replacement.database
        let other = replacement.other
        await report("exchanging the tables, after the statements that use them now")
        let result = try await exchange()
        let isRefused = result.errors.contains("(\(DatabaseReplacement.refusal))")
        if !isRefused { await save() }
        guard !result.succeeded else {
            return "\(database) is replaced" + (result.lines.last == "1" ? "; \(undo)" : "")
        }
        let copying =
            "copy what you miss: `trivet db shell \(database) --root`, INSERT INTO … SELECT * FROM \(other).…;"
            + " or replace table by table: trivet db dump \(other) | trivet db load \(database) --root"
        throw Failure(
            .refused,
            "the tables of \(other) cannot take the place of those of \(database)",
            host: members.first,
            words: Failure.tail(result.errors, lines: 1),
            next: isRefused ? copying : next
        )
    }

    private var next: String { "run the same command again; if there are no such tables now, it was done, and \(undo)" }

    /// A lost answer is made up for by a look.
    private func exchange() async throws -> CommandResult {
        do { return try await hosts.run(replacement.command, on: members.first ?? "") } catch var failure as Failure
            where failure.isLostAnswer
        {
            await report("\(failure.what): looking whether the tables were exchanged")
            // They may wait for so long for statements that use them.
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
