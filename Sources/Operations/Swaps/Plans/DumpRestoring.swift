import DataStores
import EngineTypes
import Estate
import FoundationEssentials
import Planning
import Systems
import Workspace

/// Restores the dump of a stack's database server, after checking that it can be done safely.
struct DumpRestoring: Workflow {
    let context: OperationContext
    private var restore: BackupRestore

    init(_ context: OperationContext, item: BackupItem, snapshot: Restic.Snapshot) {
        self.context = context
        let digits: String = LocalTime.text(Date()).filter { $0.isNumber }
        restore = BackupRestore(item: item, snapshot: snapshot, into: "before-\(digits)")
        restore.awaitsStop = true
    }

    private var service: String { restore.item.service }

    /// The command that restores the same dump, even if newer ones have been made since.
    var command: String { "trivet restore \(restore.item) --at \(restore.snapshot.time.ISO8601Format()) --replace" }

    func confirmAndRun() async throws {
        let backupTime = LocalTime.zonedText(restore.snapshot.time)
        say("  + the dump from \(backupTime), loaded beside the current data of \(service)")
        say("  + \(restore.previousDump): a backup of the current data")
        say("  ~ \(service): replace its databases once the dump has loaded; the stack's other services stop for that")
        try dialogue.agree("Restore it?", otherwise: "nothing was restored")
        try await change(service, by: "trivet restore") { hosts in
            try await run(via: storeAccess(through: hosts.reconnecting))
        }
    }

    private func run(via access: StoreAccess) async throws -> String {
        let host = try await DumpJob.prepareHost(for: service, among: access.hosts, command: command)
        let services = try await access.services()
        let hold = makeHold(among: services, access: access)
        let isRetry = PendingSwap.all(among: services).contains { hold.swap.finishes($0) }
        let swap = DumpSwap(context: context, restore: restore, host: host, hold: hold, isRetry: isRetry)
        return try await BackupClient(context).follow([host]) { follower, report in
            try await swap.run(by: follower, report: report)
        }
    }

    private func makeHold(among services: [Docker.Service], access: StoreAccess) -> ServiceHold {
        let server = services.first { $0.spec.name == service }
        let stack: String = server?.spec.labels?[Labels.stack] ?? ""
        var swap = PendingSwap.rollback(of: "dump/\(service)", items: [], stacks: [stack])
        swap.restoreCommand = command
        let members = services.filter { $0.spec.labels?[Labels.stack] == stack }
        let stoppable = members.filter { !$0.isJob && $0.spec.mode?.replicated != nil }
        return ServiceHold(names: stoppable.map(\.spec.name).filter { $0 != service }, swap: swap, access: access)
    }
}
