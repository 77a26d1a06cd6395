import AgentAPI
import Estate
import FoundationEssentials
import Planning
import Systems

extension StackRemoval {
    /// Revokes the tokens, and moves the volumes and databases to the trash. The hosts must be locked.
    ///
    /// - Parameter stacks: the remaining stacks, which may have come to use some of the data since an interruption.
    /// - Returns: the finished record.
    func trashData(of record: RemovedStack, estate: Estate, stacks: [Stack], on hosts: any HostAccess) async throws
        -> RemovedStack
    {
        let before: StackTraces = try await traces(of: name, in: estate, hosts)
        try requireAllVolumes(before.volumes)
        guard before.services.isEmpty else {
            let what = "\(name) still has services, so its data stays in place"
            throw Failure(.refused, what, next: "run the same command again")
        }
        for token in before.tokens { try await UpdateClient(context: context, hosts: hosts).revoke(token: token) }
        var finished = record
        var wanted: [String] = stacks.flatMap { $0.volumes.map(\.name) + $0.externalNames(.volume) }
        wanted += before.otherUsers.keys.filter { $0.kind == .volume }.map(\.name)
        let spared: [String] = finished.spare(volumes: wanted, in: estate, traces: before)
        for title in spared { say("stays: \(title), because its use has changed since the removal began") }
        for volume in finished.volumes where volume.exists(in: before.volumes) && !wanted.contains(volume.name) {
            try await moveToTrash(volume, on: hosts)
        }
        let until: Int = now + estate.storage.keepRemovedDays * 86_400
        let mark = DatabaseTrash.Mark(stack: name, removal: record.time, until: until)
        for object in finished.databases {
            guard let entry = before.entry(of: object), !entry.isInTrash else { continue }
            try await before.trash(of: object)?.put(object, mark)
        }
        let after: StackTraces = try await traces(of: name, in: estate, hosts)
        try requireAllVolumes(after.volumes)
        let remaining: [String] = finished.dataOutsideTrash(in: after)
        guard remaining.isEmpty else {
            throw Failure(
                .failed,
                "the removal of \(name) has not finished, because this data is not in the trash",
                words: remaining.joined(separator: "\n"),
                next: "check `trivet status`, then run the same command again"
            )
        }
        return withDeadline(finished, atMost: until, after: after)
    }

    /// Records when the first of the data expires, and names what an undo will not find.
    private func withDeadline(_ record: RemovedStack, atMost until: Int, after: StackTraces) -> RemovedStack {
        var finished = record
        var deadlines: [Int] = [until]
        for (index, volume) in finished.volumes.enumerated() {
            guard let trashed = volume.trashed(in: after.volumes) else {
                say("warning: \(volume.title) no longer exists, so --undo cannot bring it back")
                continue
            }
            finished.volumes[index].removed = trashed.seconds
            deadlines.append(Int(trashed.purged.timeIntervalSince1970))
        }
        for entry in after.databases where finished.databases.contains(entry.object) {
            deadlines.append(entry.mark?.until ?? until)
            guard !entry.isInTrash else { continue }
            say("stays: \(entry.object), to which another user has access: see `trivet db status`")
            say("  The hosts delete it only if that access ends before the time for --undo is over.")
        }
        finished.until = deadlines.min()
        return finished
    }

    /// Waits for the volume's containers, which Swarm stops and deletes after their service is gone.
    private func moveToTrash(_ volume: RemovedStack.Volume, on hosts: any HostAccess) async throws {
        let request = VolumeRequest(volume: volume.name, who: dialogue.operatorName)
        let chosen: [String]? = volume.host.map { [$0] }
        var refusal = Failure(.timeout, "\(volume.title) is still in use")
        try await time.poll(within: .seconds(180), every: .seconds(1)) { () async throws -> PollResult<Void> in
            let reply: VolumeReply = try await hosts.ask(VolumesAPI.remove, request, of: chosen, within: 150)
            guard let failure = reply.failure else { return .done(()) }
            guard failure.kind == .refused else { throw failure }
            refusal = failure
            return .waiting(nil)
        } late: { _ in
            throw refusal
        }
    }
}

extension RemovedStack {
    /// Takes the data out of the record that something else has come to use, or whose engine has left the estate.
    ///
    /// - Parameter wanted: the names of the volumes that other stacks use.
    /// - Returns: the titles of that data.
    mutating func spare(volumes wanted: [String], in estate: Estate, traces: StackTraces) -> [String] {
        let declared: [DatabaseTrash.Object] = DatabaseTrash.objects(in: estate)
        let deployed: [DatabaseTrash.Object] = databases.filter { !$0.isUser && traces.otherUser(of: $0) != nil }
        let objects: [DatabaseTrash.Object] = databases.filter { (object: DatabaseTrash.Object) -> Bool in
            let hasEngine: Bool = object.engine == .mariadb ? estate.database != nil : estate.postgres != nil
            // The record does not say which user opens which database.
            let mayBeNeeded: Bool = object.isUser && deployed.contains { $0.engine == object.engine }
            let isUsed: Bool = deployed.contains(object) || mayBeNeeded
            return !hasEngine || declared.contains(object) || (isUsed && traces.entry(of: object)?.mark == nil)
        }
        let used: [Volume] = volumes.filter { wanted.contains($0.name) && $0.trashed(in: traces.volumes) == nil }
        volumes.removeAll { used.contains($0) }
        databases.removeAll { objects.contains($0) }
        return used.map(\.title) + objects.map(\.description)
    }

    /// Returns the titles of the data that is still in place, or whose server has not listed it.
    func dataOutsideTrash(in traces: StackTraces) -> [String] {
        let all: EstateVolumes = traces.volumes
        let inPlace: [Volume] = volumes.filter { $0.exists(in: all) && $0.trashed(in: all) == nil }
        let unmarked: [DatabaseTrash.Object] = databases.filter { (object: DatabaseTrash.Object) -> Bool in
            // A server that has responded lists its own databases too. A standby of PostgreSQL lists nothing.
            guard traces.databases.contains(where: { $0.object.engine == object.engine }) else { return true }
            guard let entry = traces.entry(of: object) else { return false }
            return object.isUser ? !entry.isInTrash : entry.mark == nil
        }
        return inPlace.map(\.title) + unmarked.map(\.description)
    }
}
