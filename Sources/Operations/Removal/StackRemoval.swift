import Estate
import FoundationEssentials
import Planning
import Systems
import Trust
import Workspace

/// Implements `trivet remove`. See docs/internals/apply.md, "Removing a stack".
package struct StackRemoval: Workflow {
    package let context: OperationContext
    let name: String

    package init(_ context: OperationContext, stack: String) {
        self.context = context
        name = stack
    }

    var now: Int { Int(Date().timeIntervalSince1970) }
    private var applier: RemovalApply { RemovalApply(context: context, stack: name) }

    package func run() async throws {
        let (text, secrets) = (try workspace.text(), try await workspace.store.load())
        let files: CheckResult = try workspace.check(secrets: secrets)
        if let first = files.faults.first, files.faults.allSatisfy({ $0.path == "stacks.\(name).compose" }) {
            let next = "delete the entry of \(name) from \(workspace.file), then run the same command again"
            throw Failure(.invalid, "nothing was removed, because \(first.problem)", next: next)
        }
        guard files.faults.isEmpty, let estate = files.estate else { throw InvalidEstate(faults: files.faults) }
        let unknown = Failure.unknown("the estate has no stack", [name], among: estate.stacks.map(\.name))
        guard Names.isStack(name) else { throw unknown }
        let hasEntry: Bool = EstateEntry(["stacks", name]).value(in: text) != nil
        guard hasEntry || estate.stack(named: name) == nil else {
            let next = "remove `monitoring.grafana` from \(workspace.file), then run the same command again"
            throw Failure(.invalid, "\(name) is a built-in stack", next: next)
        }
        let last: RemovedStack? = RemovedStack.all(in: secrets).last { $0.stack == name }
        if let last, last.until == nil, !hasEntry, last.entries.allSatisfy({ $0.value(in: text) == nil }) {
            say("The removal of \(name) has not finished. `trivet remove \(name) --undo` would bring it back instead.")
            try dialogue.agree("Finish the removal?", otherwise: "nothing more was removed")
            return try await finish(last)
        }
        guard let belongings = try await survey(text, files, secrets: Array(secrets.keys)) else {
            guard last == nil else { return say("\(name) is already removed") }
            throw unknown
        }
        try dialogue.agree("Remove \(name)?", otherwise: "nothing was removed")
        guard try workspace.text() == text else {
            let what = "\(workspace.file) changed while waiting for your confirmation, so nothing was removed"
            throw Failure(.refused, what, next: "run the same command again")
        }
        var record: RemovedStack = last?.adding(leftovers: belongings.record) ?? belongings.record
        // The limits of console users still have the earlier IDs if no apply has followed an undo.
        for undone in RemovedStack.all(in: secrets, undone: true) where undone.stack == name {
            record.serviceIDs += undone.serviceIDs
        }
        try await begin(record, keepDays: estate.storage.keepRemovedDays)
        try workspace.write(belongings.remainingText)
        try await finish(record)
    }

    /// Lists what belongs to the stack, and throws if it could not be removed. Returns nil if there is nothing.
    private func survey(_ text: String, _ files: CheckResult, secrets: [String]) async throws -> StackBelongings? {
        let before: Design = try await workspace.intent()
        return try await connections.withAll(before.estate.hosts) { (hosts: any OpenHosts) -> StackBelongings? in
            try hosts.requireAll(of: before.estate, because: "nothing was removed")
            // An outdated checkout does not know what other stacks use.
            let standing = try await CheckoutGuard(context: context, intent: before).standing(on: hosts)
            guard standing.unknown.isEmpty else { throw standing.refusal }
            var found: StackTraces = try await traces(of: name, in: before.estate, hosts)
            try requireAllVolumes(found.volumes)
            found.isInHistory = standing.history.entries.contains { $0.part.stack == name }
            let earlier: [String] = standing.history.entries.compactMap { $0.part.stack }
            found.otherStacks.formUnion(earlier.filter { $0 != name })
            let own = try StackBelongings(of: name, text: text, files: files, secrets: secrets, traces: found, now: now)
            guard let all = own else { return nil }
            guard !all.removed.isEmpty else {
                for line in all.kept { say("stays: \(line)".visible) }
                return nil
            }
            let after: Design = try await design(of: all.remainingText, otherwise: "nothing was removed")
            let pending: Set<SystemName> = try await applier.pendingSystems(before: before, after: after, on: hosts)
            for line in Self.announcement(of: all, pending: pending) { say(line.visible) }
            return all
        }
    }

    /// Loads the estate with an estate file that has not been written yet.
    func design(of text: String, secrets: [String: Secret] = [:], otherwise outcome: String) async throws -> Design {
        do {
            let intent: Design = try await workspace.intent(estateText: text, moreSecrets: secrets)
            return intent
        } catch let error as InvalidEstate {
            let lines: [String] = error.faults.map { "\($0.file): \($0.path): \($0.problem)" }
            throw Failure(
                .invalid,
                "\(outcome), because the estate would have errors afterwards",
                words: lines.joined(separator: "\n"),
                next: "change these settings or files, then run the same command again"
            )
        }
    }

    static func announcement(of all: StackBelongings, pending: Set<SystemName>) -> [String] {
        var lines: [String] = ["This is removed with the stack \(all.name):"] + all.removed.map { "  - \($0)" }
        if !all.kept.isEmpty { lines += ["This stays:"] + all.kept.map { "    \($0)" } }
        let days: Int = all.estate.storage.keepRemovedDays
        let period: String = days == 1 ? "1 day" : "\(days) days"
        lines.append("Your Compose files and source code stay.")
        lines.append("`trivet remove \(all.name) --undo` brings it back for \(period). Then the hosts delete its data.")
        if all.estate.backup != nil {
            lines.append("Its last backups never expire, because `backup.keep` counts from an item's newest backup.")
            lines.append("To erase them, pass their IDs from `trivet backup list` to `trivet backup prune`.")
        }
        if !pending.isEmpty { lines.append("Other changes are pending, and are not applied: \(list(pending)).") }
        return lines
    }

    private static func list(_ systems: Set<SystemName>) -> String {
        systems.map(\.rawValue).sorted().joined(separator: ", ")
    }

    /// Stores the record before anything changes, and drops the records and secrets of expired removals.
    private func begin(_ record: RemovedStack, keepDays: Int) async throws {
        try await workspace.store.update { (store: inout [String: Secret]) -> Void in
            RemovedStack.forgetExpired(in: &store, now: now)
            for undone in RemovedStack.all(in: store, undone: true) where undone.stack == record.stack {
                undone.forget(in: &store)
            }
            for var older in RemovedStack.all(in: store) where older.stack == record.stack && older.until == nil {
                older.until = now + keepDays * 86_400
                older.save(in: &store)
            }
            record.save(in: &store)
        }
    }

    /// Performs the steps that follow the edit of the estate file. Each can be repeated.
    private func finish(_ record: RemovedStack) async throws {
        let files: CheckResult = try workspace.check(secrets: nil)
        let used: [String] = files.secretUses.map(\.name)
        try await workspace.store.update { record.deleteSecrets(from: &$0, except: used) }
        let saved: [String: Secret] = record.savedSecrets(in: try await workspace.store.load())
        let client = CopyClient(context)
        let copies: [CopyStatus] = try await client.all()
        for copy in copies where copy.stack == name && copy.state != .ended { try await client.remove(copy) }
        let pending: Set<SystemName> = try await applier.run(record, savedSecrets: saved)
        let estate: Estate = try workspace.estate()
        let finished: RemovedStack = try await connections.withAll(estate.hosts) { hosts in
            try hosts.requireAll(of: estate, because: "the data of \(name) is still in place")
            try await lock(hosts, for: "trivet remove \(name)")
            return try await trashData(of: record, estate: estate, stacks: files.stacks, on: hosts)
        }
        try await workspace.store.update { finished.save(in: &$0) }
        if pending.isEmpty, estate.backup != nil { try await applier.updateBackupCopy() }
        let until: String = LocalTime.zonedText(Date(timeIntervalSince1970: Double(finished.until ?? 0)))
        say("\(name) is removed. `trivet remove \(name) --undo` brings it back until \(until).")
        guard !pending.isEmpty else { return }
        say("next: `trivet apply`. Until then, these systems may keep settings of \(name): \(Self.list(pending))")
    }
}
