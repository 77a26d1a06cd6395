import AgentAPI
import DataStores
import Estate
import FoundationEssentials
import Planning
import Systems
import Workspace

extension VolumeClient {
    /// Moves a volume to the trash after the operator confirms it.
    package func remove(_ name: String, host: String?) async throws {
        let volume = try await find(name, host: host)
        if let refusal = VolumeStatus.refusal(of: name, usedBy: volume.users) { throw refusal }
        let keep = try workspace.estate().storage.keepRemovedDays
        let place = volume.host.map { " on \($0)" } ?? ""
        say(
            """
            The volume \(name)\(place) (\(volume.size.map(ByteCount.text) ?? "-")) will be moved to the trash.
            After \(keep) day\(keep == 1 ? "" : "s") it is deleted permanently. Until then, `trivet volume restore \(name)` brings it back.
            A stack that still uses it gets a new, empty one.
            """
        )
        try dialogue.agree("Remove \(name)?", otherwise: "nothing was removed")
        let reply = try await submit(
            VolumesAPI.remove,
            VolumeRequest(volume: name, who: dialogue.operatorName),
            on: volume.host
        )
        guard let removed = reply.removed else { return say("the volume \(name) was already removed") }
        say("\(name) is removed; it can be restored until \(removed.purged.ISO8601Format())")
    }

    /// Brings a volume back from the trash.
    ///
    /// - Parameter removed: the time of the removal to undo, or nil for the latest.
    package func restore(_ name: String, removed: String?, host: String?) async throws {
        let all = try await all()
        let found = all.removed.filter { one in
            one.name == name && (host == nil || one.host == nil || one.host == host)
                && (removed == nil || one.removed.ISO8601Format() == removed)
        }
        guard let newest = found.max(by: { $0.removed < $1.removed }) else {
            dialogue.reportUnresponsive(all.missing)
            throw Failure(
                .invalid,
                "there is no such volume \(name) in the trash",
                next: "trivet volume list --removed"
            )
        }
        let hosts = Set(found.compactMap(\.host))
        guard hosts.count < 2 else { throw EstateVolumes.ambiguity(name, Array(hosts)) }
        var request = VolumeRequest(volume: name, who: dialogue.operatorName)
        request.removal = newest.seconds
        try await self.submit(VolumesAPI.restore, request, on: newest.host)
        say("\(name) is restored as it was on \(newest.removed.ISO8601Format())")
    }
}
