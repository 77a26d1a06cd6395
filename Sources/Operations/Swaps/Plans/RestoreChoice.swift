import EngineTypes
import Escaping
import Estate
import FoundationEssentials
import Planning
import Systems
import Workspace

extension BackupRestoring {
    /// Restores a whole stack if the name means one, and otherwise the named item.
    package func run() async throws {
        let client = BackupClient(context)
        let sources = try await RestoreSources(context, needsBackups: moment == nil)
        guard let what, try meansStack(what, sources), let stack = try await client.stack(named: what) else {
            return try await restoreItems(from: sources)
        }
        try await StackRestoring(context: context, data: stack, limit: moment?.time, replaces: replace).run()
    }

    /// Host data is restored like a stack that has no other data, so that the same command undoes it.
    func restoreHostData(_ item: BackupItem) async throws {
        guard name == nil, table == nil else {
            throw Failure(.invalid, "--as and --table cannot be used for \(item)", next: "leave them out")
        }
        let design = try await workspace.intent()
        let stacks: [StackData] = design.stacks.map { StackData($0, in: design.estate) }
        guard let owner = stacks.first(where: { $0.contains(item) }) else {
            throw Failure(.invalid, "no stack writes to \(item)", next: "add its stack again, then run `trivet apply`")
        }
        let data = owner.limited(to: item)
        try await StackRestoring(context: context, data: data, limit: moment?.time, replaces: replace).run()
    }

    /// A database or volume can have the name of a stack. Scripts that were written for version 0.2.0 mean that item.
    private func meansStack(_ text: String, _ sources: RestoreSources) throws -> Bool {
        guard try workspace.draft().stack(named: text.trimmingBytePrefix(StackData.prefix)) != nil else { return false }
        let saved = (sources.catalog.backups + sources.snapshots).flatMap(\.tags).unique.compactMap(BackupItem.init)
            .filter(\.kind.isData)
        let isForItem = name != nil || table != nil
        guard let namesake = BackupItem.named(text, among: saved).first else {
            guard isForItem else { return true }
            let next = "name one of its databases or volumes from `trivet backup list \(text)`"
            throw Failure(.invalid, "--as and --table cannot be used for a whole stack", next: next)
        }
        guard !isForItem, dialogue.isInteractive, !dialogue.assumeYes else { return false }
        return dialogue.confirm("\(text) is both a stack and a \(namesake.kind.noun). Restore the whole stack?")
    }
}
