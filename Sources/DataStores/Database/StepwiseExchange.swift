import AgentAPI
import EngineTypes
import Estate
import Planning
import Systems

/// A ``StepwiseSwap``, during which the services that write to the database are stopped.
struct StepwiseExchange: DataExchange {
    let users: [String]
    let pending: PendingSwap?
    private let swap: StepwiseSwap
    private let access: StoreAccess
    /// Whether an interrupted run has moved all tables, so that only the services remain to be started.
    private let isMoved: Bool

    /// Returns nil if one statement is to swap the tables, or to refuse that.
    ///
    /// - Parameter members: the database hosts, of which the first moves the tables.
    static func prepare(_ replacement: Replacement, on members: [String], via access: StoreAccess) async throws
        -> StepwiseExchange?
    {
        let server: String = members.first ?? ""
        var work = DatabaseReplacement(replacement)
        let survey = try await Self.makeSwap(work, on: server, via: access).survey()
        if let unfinished = survey.unfinished {
            guard unfinished.isContinued(by: replacement) else {
                throw Failure(
                    .refused,
                    "the replacement of \(replacement.name) by \(unfinished.other) has not finished",
                    next: "trivet db replace \(replacement.name) \(unfinished.other)"
                )
            }
            work.aside = unfinished.aside
        }
        let isResumed: Bool = survey.unfinished != nil
        let isMoved: Bool = !isResumed && survey.otherTables == 0
        let isLarge: Bool = survey.currentTables + survey.otherTables > TableRename.mostAtOnce
        guard isMoved ? replacement.isAlone : isResumed || isLarge else { return nil }
        var swap = Self.makeSwap(work, on: server, via: access)
        if !isMoved { swap.others = await responding(Array(members.dropFirst()), via: access) }
        let isNew: Bool = !isResumed && !isMoved
        if isNew {
            guard swap.others.count == members.count - 1, try await swap.canLockWriters(),
                try await access.lines(of: work.check, on: server).isEmpty
            else { return nil }
        }
        // The plan of a whole stack stops the services itself.
        guard replacement.isAlone else {
            return StepwiseExchange(users: [], pending: nil, swap: swap, access: access, isMoved: false)
        }
        let services: [Docker.Service] = try await access.services()
        let command = "trivet db replace \(replacement.name) \(replacement.other)"
        if isMoved, !PendingSwap.all(among: services).contains(where: { $0.command == command }) { return nil }
        let item = BackupItem(.database, replacement.name)
        let deployed: [StackUpdates] = try await access.hosts.ask(ImageUpdatesAPI.settings)
        let stacks: [String] = deployed.filter { $0.items.contains(item) }.map(\.stack)
        let pending = PendingSwap.tableSwap(of: item, stacks: stacks, command: command)
        let users: [Docker.Service] = services.filter { pending.affects($0) && !$0.isJob }
        // A global service cannot be stopped.
        if isNew, users.contains(where: { $0.spec.mode?.replicated == nil }) { return nil }
        let names: [String] = users.map(\.spec.name)
        return StepwiseExchange(users: names, pending: pending, swap: swap, access: access, isMoved: isMoved)
    }

    static func makeSwap(_ replacement: DatabaseReplacement, on server: String, via access: StoreAccess)
        -> StepwiseSwap
    {
        StepwiseSwap(replacement: replacement, query: query(on: server, via: access))
    }

    static func query(on host: String, via access: StoreAccess) -> StepwiseSwap.Query {
        { (statements: String) async throws -> [String] in
            try await access.lines(of: DatabaseCommands.run(within: 600, Secret(statements)), on: host)
        }
    }

    private static func responding(_ members: [String], via access: StoreAccess) async -> [StepwiseSwap.Query] {
        var found: [StepwiseSwap.Query] = []
        let probe: Command = DatabaseCommands.run(Secret(LoadTarget.synced))
        for member in members where access.hosts.reachable.contains(member) {
            if (try? await access.lines(of: probe, on: member)) != nil { found.append(query(on: member, via: access)) }
        }
        return found
    }

    func run() async throws -> String {
        let (database, aside) = (swap.replacement.database, swap.replacement.aside)
        var hasOldTables = false
        do {
            if !isMoved { hasOldTables = try await swap.run(report: access.say) }
        } catch {
            // A refusal would count as a sign that nothing has changed, and the services would start.
            let cause = Failure.of(error, while: "the swap")
            let what = "the tables of \(database) could not all be moved, and its users may be locked until they are"
            throw Failure(.failed, what, host: cause.host, words: cause.words ?? cause.what, next: pending?.command)
        }
        await access.requestBackup(ofDatabase: database)
        guard hasOldTables else { return "\(database) is replaced" }
        return "\(database) is replaced; `trivet db replace \(database) \(aside)` undoes it"
    }
}

extension StoreAccess {
    func requestBackup(ofDatabase name: String) async {
        guard estate.backup != nil else { return }
        _ = try? await hosts.ask(BackupsAPI.request, [BackupItem(.database, name)], within: 30)
    }
}
