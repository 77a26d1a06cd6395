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

    func plan() async throws -> SwapPlan {
        let services: [Docker.Service] = try await withStoreAccess { try await $0.services() }
        let stack: String = services.first { $0.spec.name == service }?.spec.labels?[Labels.stack] ?? ""
        let swap = PendingSwap.dumpRestore(of: service, in: stack, command: command)
        let hold = try ServiceHold(for: swap, among: services) { (all: [Docker.Service]) -> [String] in
            let members = all.filter { $0.spec.labels?[Labels.stack] == stack && $0.spec.name != service }
            return members.filter { !$0.isJob && $0.spec.mode?.replicated != nil }.map(\.spec.name)
        }
        // A repeated restore may back up incomplete data, so its own backup is not the one to return to.
        let undo: String =
            hold.earlier == nil
            ? "run `trivet restore \(restore.previousDump) --replace`"
            : "restore the first attempt's `dump/\(service)@before-…` from `trivet backup list`"
        let resuming: String = hold.names.map { "trivet service resume \($0)" }.joined(separator: "; ")
        let givingUp: String = hold.names.isEmpty ? "" : ". To give up and start the stack, run `\(resuming)`"
        return SwapPlan(
            subject: service,
            command: "trivet restore",
            question: "Restore it?",
            refusal: "nothing was restored",
            steps: [DumpStep([restore], command: command, offersOtherDumps: true)],
            hold: hold,
            outcome: "\(restore.item) is restored; to undo this, \(undo)",
            wayBack: "To return to the previous data, \(undo)\(givingUp)"
        )
    }
}
