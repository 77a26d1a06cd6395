import Estate
import FoundationEssentials
import Planning
import Trust
import Workspace

/// The work that removals and their undoing leave to later applies.
struct RemovalFollowUp: Workflow {
    let context: OperationContext

    /// Deletes the secrets of the removals that can no longer be undone. A CI job could not commit that change.
    ///
    /// - Returns: the records of the stacks that have been brought back.
    func forgetExpired() async throws -> [RemovedStack] {
        let now = Int(Date().timeIntervalSince1970)
        let store: [String: Secret] = try await workspace.store.load()
        let expired: [String] = RemovedStack.all(in: store).filter { $0.isExpired(now: now) }.map(\.stack)
        if !expired.isEmpty, !context.isLogged {
            try await workspace.store.update { RemovedStack.forgetExpired(in: &$0, now: now) }
            let names: String = expired.unique.joined(separator: ", ")
            say("note: the removal of \(names) can no longer be undone, so its secrets are deleted.")
            say("Commit \(workspace.store.path).")
        }
        return RemovedStack.all(in: store, undone: true).filter { !$0.isExpired(now: now) }
    }

    /// Gives limited console users their access back. A failure does not fail the apply, and the next one tries again.
    func renewLimits(after undone: [RemovedStack], in estate: Estate) async {
        for record in undone where estate.consoleName != nil && estate.stack(named: record.stack) != nil {
            do {
                try await ConsoleUsersClient(context).renewGrants(of: record.stack, formerly: record.serviceIDs)
            } catch {
                let failure: Failure = Failure.of(error, while: "renewing the limits of console users")
                say("warning: limited console users may not see \(record.stack) until the next apply: \(failure.what)")
            }
        }
    }
}
