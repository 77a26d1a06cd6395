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
        let wanted: [String] = stacks.flatMap { $0.volumes.map(\.name) + $0.externalNames(.volume) }
        let declared: [DatabaseTrash.Object] = DatabaseTrash.objects(in: estate)
        finished.volumes.removeAll { wanted.contains($0.name) && $0.trashed(in: before.volumes) == nil }
        finished.databases.removeAll { declared.contains($0) }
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
        var deadlines: [Int] = [until]
        for (index, volume) in finished.volumes.enumerated() {
            guard let trashed = volume.trashed(in: after.volumes) else { continue }
            finished.volumes[index].removed = trashed.seconds
            deadlines.append(Int(trashed.purged.timeIntervalSince1970))
        }
        for entry in after.databases where finished.databases.contains(entry.object) {
            deadlines.append(entry.mark?.until ?? until)
            guard !entry.isInTrash else { continue }
            say("warning: \(entry.object) will not be deleted while a user has access to it: see `trivet db status`")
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
