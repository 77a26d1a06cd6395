package import Estate
package import Planning
import Systems

extension MariaDBStore {
    package func existingItems(via access: StoreAccess) async throws -> [BackupItem] {
        let query = Secret("SELECT DISTINCT table_schema FROM information_schema.tables;")
        let names = try await access.lines(of: DatabaseCommands.run(within: 300, query), on: server(via: access))
        return names.sorted().map { BackupItem(kind, $0) }
    }

    package func check(_ replacement: Replacement, in estate: Estate) throws {
        let name = replacement.name
        let other = replacement.other
        let known = try Self.spec(of: estate).databases.map(\.name)
        guard known.contains(name) else { throw Failure.unknown("the estate has no database", [name], among: known) }
        guard name != other, !DatabaseNames.ownDatabases.contains(other) else {
            throw Failure(.invalid, "the database \(other) cannot replace \(name)", next: "trivet db status")
        }
        guard !known.contains(other) else {
            throw Failure(
                .refused,
                "the database \(other) is in the estate file, and would be left without its tables",
                next: "trivet db dump \(other) | trivet db load \(name)"
            )
        }
    }

    package func plan(of replacement: Replacement) -> String {
        let change =
            replacement.table.map {
                "replace the table \($0) with that of \(replacement.other), and keep the old table"
            }
            ?? "replace its tables with those of \(replacement.other), and keep the old tables"
        return "\(replacement.name): \(change) in \(replacement.aside)"
    }

    /// Describes the tables that the replacement lacks. An older backup may have fewer tables.
    package func losses(of replacement: Replacement, via access: StoreAccess) async throws -> String? {
        guard replacement.table == nil else { return nil }
        let other = replacement.other
        let server = try await server(via: access)
        // The tables that an unfinished swap has moved already would count as lost.
        guard await survey(of: replacement, via: access)?.unfinished == nil else { return nil }
        let result = try await access.hosts.run(DatabaseReplacement(replacement).without, on: server)
        guard result.succeeded else {
            throw Failure(
                .refused,
                "MariaDB could not list the tables of \(other)",
                host: server,
                words: Failure.tail(result.errors, lines: 1),
                next: "trivet db replace \(replacement.name) \(other)"
            )
        }
        guard !result.lines.isEmpty else { return nil }
        let names = result.lines.joined(separator: ", ")
        return
            "\(replacement.name) will lose \(names), which \(other) does not have; views on those tables will stop working"
    }

    package func outage(of replacement: Replacement, via access: StoreAccess) async -> String? {
        guard replacement.isAlone, let found = await survey(of: replacement, via: access) else { return nil }
        // A copy that has yet to be restored probably has as many tables.
        let renames: Int = found.currentTables + (found.otherTables > 0 ? found.otherTables : found.currentTables)
        guard renames > TableRename.mostAtOnce || found.unfinished != nil else { return nil }
        return "the services and users that write to \(replacement.name) may stop while about \(renames) tables move"
    }

    package func unfinishedReplacements(via access: StoreAccess) async throws -> [Replacement] {
        guard access.estate.database?.engine == .galera else { return [] }
        let host: String = try await server(via: access)
        return try await StepwiseSwap.allUnfinished(asking: StepwiseExchange.query(on: host, via: access))
    }

    /// A single server blocks only the tables that it renames, so it needs no steps.
    private func mayTakeSteps(_ replacement: Replacement, in estate: Estate) -> Bool {
        replacement.table == nil && estate.database?.engine == .galera
    }

    private func survey(of replacement: Replacement, via access: StoreAccess) async -> StepwiseSwap.Survey? {
        guard mayTakeSteps(replacement, in: access.estate), let host = try? await server(via: access) else {
            return nil
        }
        return try? await StepwiseExchange.makeSwap(DatabaseReplacement(replacement), on: host, via: access).survey()
    }

    /// Returns the reason why MariaDB would refuse the replacement, such as a trigger, or nil if there is none.
    package func obstacle(to replacement: Replacement, via access: StoreAccess) async throws -> String? {
        let check: Command = DatabaseReplacement(replacement).check
        guard let reason = try await access.lines(of: check, on: server(via: access)).first else { return nil }
        guard let unfinished = await survey(of: replacement, via: access)?.unfinished else { return reason }
        let finishing = "`trivet db replace \(replacement.name) \(unfinished.other)` finishes it"
        return unfinished.isContinued(by: replacement) ? nil : "\(reason); \(finishing)"
    }

    package func prepare(_ replacement: Replacement, via access: StoreAccess) async throws -> any DataExchange {
        let server = try await server(via: access)
        let all = DatabaseSystem.members(of: access.estate, try Self.spec(of: access.estate)).map(\.name)
        let members: [String] = [server] + all.filter { $0 != server }
        if mayTakeSteps(replacement, in: access.estate),
            let exchange = try await StepwiseExchange.prepare(replacement, on: members, via: access)
        {
            return exchange
        }
        return TableExchange(replacement: replacement, members: members, access: access)
    }
}

private struct TableExchange: DataExchange {
    let replacement: Replacement
    let members: [String]
    let access: StoreAccess
    let users: [String] = []
    let pending: PendingSwap? = nil

    func run() async throws -> String {
        let replacer = DatabaseReplacer(
            DatabaseReplacement(replacement),
            on: members,
            of: access.hosts,
            time: access.time
        ) { access.say($0) }
        return try await replacer.run { await access.requestBackup(ofDatabase: replacement.name) }
    }
}

extension DatabaseReplacement {
    init(_ replacement: Replacement) {
        self.init(
            database: replacement.name,
            other: replacement.other,
            aside: replacement.aside,
            table: replacement.table
        )
    }
}
