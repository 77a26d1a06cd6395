import AgentAPI
import Estate
import Planning
import Systems
import Trust
import Workspace

extension StackRemoval {
    /// Brings a removed stack back, so that the next apply starts it. The data returns before the entries, because an
    /// apply in between would start the stack without it.
    ///
    /// - Parameter removed: the time of the removal to undo, or nil for the latest.
    package func undo(removed: String?) async throws {
        let (text, store) = (try workspace.text(), try await workspace.store.load())
        let estate: Estate = try workspace.estate()
        let stored: RemovedStack? = try chosenRecord(at: removed, in: store, hasEntry: estate.stack(named: name) != nil)
        try await connections.withAll(estate.hosts) { hosts in
            try await lock(hosts, for: "trivet remove \(name) --undo")
            let found: StackTraces = try await traces(of: name, in: estate, hosts)
            let record: RemovedStack = try stored ?? recordFromFiles(found)
            let places: [String] = record.volumes.compactMap(\.host)
            var relevant: EstateVolumes = found.volumes
            // With Ceph, one host can list the trash for all.
            if relevant.engine == .ceph, record.volumes.allSatisfy({ $0.trashed(in: found.volumes) != nil }) {
                relevant.missing = [:]
            } else if stored != nil, relevant.engine == .directory {
                relevant.missing = relevant.missing.filter { places.contains($0.key) }
            }
            try requireAllVolumes(relevant)
            let plan = RemovalUndoPlan(record, text: text, store: store, traces: found)
            guard plan.conflicts.isEmpty else { throw Failures(all: plan.conflicts) }
            let saved: [String: Secret] = record.savedSecrets(in: store)
            let restored: String = try await restoredText(of: record, in: text, secrets: saved)
            for line in plan.lost { say("warning: \(line) is no longer in the trash: see `trivet restore`") }
            let question = "Bring \(name) back without that data?"
            try dialogue.agree(question, otherwise: "nothing was brought back", unless: plan.lost.isEmpty)
            try await restoreData(plan, traces: found, on: hosts)
            guard stored != nil else { return }
            try await workspace.store.update { $0.merge(saved) { present, _ in present } }
            try workspace.write(restored)
            let until: Int = now + estate.storage.keepRemovedDays * 86_400
            try await workspace.store.update { record.markUndone(in: &$0, until: until) }
        }
        let note = JournalNote(who: dialogue.operatorName, what: "trivet remove --undo", subject: name, detail: "")
        await self.record(note, among: estate.hosts)
        guard try workspace.estate().stack(named: name) != nil else {
            say("The data of \(name) is back, but this removal did not include the stack's entry.")
            return say("next: add \(name) to \(workspace.file), then run `trivet apply`")
        }
        say("the entry and the data of \(name) are back, but not its deploy tokens; the next apply starts it")
        say("next: `trivet apply`")
    }

    /// Returns nil if there is no record, but the estate file has the stack.
    private func chosenRecord(at removed: String?, in store: [String: Secret], hasEntry: Bool) throws -> RemovedStack? {
        let all: [RemovedStack] = RemovedStack.all(in: store).filter { !$0.isExpired(now: now) }
        let own: [RemovedStack] = all.filter { $0.stack == name }
        if let chosen = own.last(where: { removed == nil || $0.timeText == removed }) { return chosen }
        if removed == nil, hasEntry { return nil }
        let lines: [String] = all.map { "\($0.stack) was removed at \($0.timeText)" }
        throw Failure(
            .invalid,
            "this checkout knows no such removal of \(name), or its time is over",
            words: lines.joined(separator: "\n"),
            next: "update this checkout, or put the stack's entry back and use `trivet restore`"
        )
    }

    private func recordFromFiles(_ traces: StackTraces) throws -> RemovedStack {
        let stack: Stack? = try workspace.check(secrets: nil).stacks.first { $0.name == name }
        let record = RemovalUndoPlan.record(of: name, volumes: stack?.volumes.map(\.name) ?? [], traces: traces)
        guard record.volumes.isEmpty, record.databases.isEmpty else { return record }
        throw Failure(.invalid, "\(name) is in the estate file, and has nothing in the trash", next: "trivet apply")
    }

    private func restoredText(of record: RemovedStack, in text: String, secrets: [String: Secret]) async throws
        -> String
    {
        guard let restored = EstateText.restoring(record.entries, of: record.estateFile, in: text) else {
            throw Failure(
                .invalid,
                "the layout of \(workspace.file) keeps Trivet from putting these entries back",
                words: record.entries.map(\.key).unique.joined(separator: "\n"),
                next: "copy them from your version control, then run the same command again"
            )
        }
        _ = try await design(of: restored, secrets: secrets, otherwise: "nothing was brought back")
        return restored
    }

    private func restoreData(_ plan: RemovalUndoPlan, traces: StackTraces, on hosts: any HostAccess) async throws {
        for object in plan.databases {
            try await traces.trash(of: object)?.takeOut(object)
            say("restored \(object)")
        }
        for volume in plan.volumes {
            var request = VolumeRequest(volume: volume.name, who: dialogue.operatorName)
            request.removal = volume.seconds
            let chosen: [String]? = volume.host.map { [$0] }
            let reply: VolumeReply = try await hosts.ask(VolumesAPI.restore, request, of: chosen, within: 150)
            if let failure = reply.failure { throw failure }
            say("restored the volume \(volume.name)")
        }
    }
}
