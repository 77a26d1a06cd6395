import DataStores
import EngineTypes
import Estate
import FoundationEssentials
import Planning
import Systems
import Workspace

/// Loads a dump into the database server of a stack, while the stack's other services are stopped.
struct DumpRestoring: Workflow {
    let context: OperationContext
    private let restore: BackupRestore

    init(_ context: OperationContext, item: BackupItem, snapshot: Restic.Snapshot) {
        self.context = context
        let digits: String = LocalTime.text(Date()).filter { $0.isNumber }
        restore = BackupRestore(item: item, snapshot: snapshot, into: "before-\(digits)")
    }

    private var service: String { restore.item.service }

    /// The command that restores the same dump, even if newer ones have been made since.
    var command: String { "trivet restore \(restore.item) --at \(restore.snapshot.time.ISO8601Format()) --replace" }

    func confirmAndRun() async throws {
        say("  + \(restore.previousDump): a backup of the current data")
        say("  ~ \(service): replace its databases with the dump from \(LocalTime.text(restore.snapshot.time))")
        say("  ~ the stack's other services are stopped meanwhile")
        try dialogue.agree("Restore it?", otherwise: "nothing was restored")
        try await change(service, by: "trivet restore") { hosts in
            try await run(via: storeAccess(through: hosts.reconnecting))
        }
    }

    private func run(via access: StoreAccess) async throws -> String {
        let host = try await findHost(among: access.hosts)
        let services = try await access.services()
        let hold = makeHold(among: services, access: access)
        // An earlier attempt may have left the databases half loaded.
        let isRetry = PendingSwap.all(among: services).contains { hold.swap.finishes($0) }
        try await hold.stop { say("\($0) is stopped; if this is interrupted, `\(command)` finishes it") }
        let record = try await BackupClient(context).follow([host]) { follower, _ in
            try await follower.perform(.restore(restore), on: host)
        }
        for warning in record.warnings ?? [] { say("  ! \(warning)") }
        if let problem = record.problem {
            let isUnchanged = [BackupCommands.Status.unchanged, BackupCommands.Status.away].contains(record.status ?? 0)
            var failures = [failure(problem, on: host, isUnchanged: isUnchanged && !isRetry, isRetry: isRetry)]
            if isUnchanged, !isRetry { failures += await hold.release() }
            throw Failures(all: failures)
        }
        let outcome = "\(restore.item) is restored; to undo this, \(undoAdvice(isRetry: isRetry))"
        let failures = await hold.release()
        guard failures.isEmpty else {
            say(outcome)
            throw Failures(all: failures)
        }
        return outcome
    }

    /// A repeated restore has backed up half-loaded data, so its own backup is not the one to return to.
    private func undoAdvice(isRetry: Bool) -> String {
        guard isRetry else { return "run `trivet restore \(restore.previousDump) --replace`" }
        return "restore the first attempt's `dump/\(service)@before-…` from `trivet backup list`"
    }

    private func failure(_ problem: String, on host: String, isUnchanged: Bool, isRetry: Bool) -> Failure {
        let state = isUnchanged ? "nothing was changed" : "its data may be incomplete, so its stack stays stopped"
        let alternative = isUnchanged ? "" : ". To return to the previous data, \(undoAdvice(isRetry: isRetry))"
        return Failure(
            .refused,
            "\(service) was not restored; \(state)",
            host: host,
            words: problem,
            next: "fix the cause and run `\(command)`\(alternative)"
        )
    }

    private func makeHold(among services: [Docker.Service], access: StoreAccess) -> ServiceHold {
        let server = services.first { $0.spec.name == service }
        let stack: String = server?.spec.labels?[Labels.stack] ?? ""
        var swap = PendingSwap.rollback(of: "dump/\(service)", volumes: [], databases: [], stacks: [stack])
        swap.restoreCommand = command
        let members = services.filter { $0.spec.labels?[Labels.stack] == stack }
        let stoppable = members.filter { !$0.isJob && $0.spec.mode?.replicated != nil }
        return ServiceHold(names: stoppable.map(\.spec.name).filter { $0 != service }, swap: swap, access: access)
    }

    private func findHost(among hosts: any HostAccess) async throws -> String {
        var places: [String] = []
        for host in hosts.reachable {
            let result = try await hosts.run(StackDumps.containers(of: service), on: host)
            places += result.lines.map { _ in host }
        }
        guard places.count == 1 else {
            throw Failure(
                .refused,
                "\(service) needs exactly one running container to load the dump, but has \(places.count)",
                next: "check it with `trivet ps`; if it is paused, run `trivet service resume \(service)`"
            )
        }
        return places[0]
    }
}
