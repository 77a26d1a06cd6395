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
    static func prepare(_ replacement: Replacement, on server: String, via access: StoreAccess) async throws
        -> StepwiseExchange?
    {
        var work = DatabaseReplacement(replacement)
        let survey = try await Self.makeSwap(work, on: server, via: access).survey()
        let (name, other) = (replacement.name, replacement.other)
        if let unfinished = survey.unfinished {
            guard unfinished.other == other else {
                throw Failure(
                    .refused,
                    "the replacement of \(name) by \(unfinished.other) has not finished",
                    next: "trivet db replace \(name) \(unfinished.other)"
                )
            }
            work.aside = unfinished.aside
        }
        let isResumed: Bool = survey.unfinished != nil
        let isMoved: Bool = !isResumed && survey.otherTables == 0
        guard isResumed || isMoved || survey.currentTables + survey.otherTables > TableRename.mostAtOnce else {
            return nil
        }
        let services: [Docker.Service] = try await access.services()
        let item = BackupItem(.database, name)
        let command = "trivet db replace \(name) \(other)"
        if isMoved, !PendingSwap.all(among: services).contains(where: { $0.command == command }) { return nil }
        if !isResumed, !isMoved, try await !access.lines(of: work.check, on: server).isEmpty { return nil }
        let deployed: [StackUpdates] = try await access.hosts.ask(ImageUpdatesAPI.settings)
        let stacks: [String] = deployed.filter { $0.items.contains(item) }.map(\.stack)
        let pending = PendingSwap.tableSwap(of: item, stacks: stacks, command: command)
        let users: [Docker.Service] = services.filter { pending.affects($0) && !$0.isJob }
        // A global service cannot be stopped.
        if !isResumed, !isMoved, users.contains(where: { $0.spec.mode?.replicated == nil }) { return nil }
        return StepwiseExchange(
            users: users.map(\.spec.name),
            pending: pending,
            swap: Self.makeSwap(work, on: server, via: access),
            access: access,
            isMoved: isMoved
        )
    }

    static func makeSwap(_ replacement: DatabaseReplacement, on server: String, via access: StoreAccess)
        -> StepwiseSwap
    {
        StepwiseSwap(replacement: replacement) { (statements: String) async throws -> [String] in
            try await access.lines(of: DatabaseCommands.run(within: 600, Secret(statements)), on: server)
        }
    }

    func run() async throws -> String {
        let (database, aside) = (swap.replacement.database, swap.replacement.aside)
        var hasOldTables = false
        do {
            if !isMoved { hasOldTables = try await swap.run(report: access.say) }
        } catch {
            // A refusal would count as a sign that nothing has changed, and the services would start.
            let cause = Failure.of(error, while: "the swap")
            let what = "the tables of \(database) could not all be moved"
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
