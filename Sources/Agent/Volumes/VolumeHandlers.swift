import AgentAPI
import DataStores
import Estate
import FoundationEssentials
import Hummingbird
import NIOCore
import Planning
import Systems
import Timeouts

/// Serves the agent's volume API.
struct VolumeHandlers: Sendable {
    let reader: VolumeReader
    let trash: VolumeTrash
    let journal: Journal

    private var files: VolumeFiles { reader.files }

    func add(to router: Router<BasicRequestContext>) {
        router.serve(VolumesAPI.host) { _ in await reader.own() }
        router.serve(VolumesAPI.estate) { _ in await reader.estate() }
        router.serve(VolumesAPI.users) { _ in try await reader.users() }
        router.serve(VolumesAPI.holds) { _ in
            let holds = await reader.controller.holds()
            return HostHolds(host: reader.host, isSure: holds.isSure, held: holds.held)
        }
        router.serve(VolumesAPI.past) { _ in try await files.past(within: 20) }
        router.serve(VolumesAPI.snapshots) { call in
            let name = call.query("volume") ?? ""
            return await Self.reply { try await snapshots(of: name) }
        }
        addRoute(VolumesAPI.remove, on: router) { VolumeReply(removed: try await trash.remove($0.volume, who: $0.who)) }
        addRoute(VolumesAPI.restore, on: router) { request in
            try await trash.restore(request.volume, removal: request.removal, who: request.who)
            return VolumeReply(path: try files.config().path(of: request.volume))
        }
        addRoute(VolumesAPI.replace, on: router) { request in
            guard let other = request.other, let aside = request.aside, [other, aside].allSatisfy(VolumeName.isValid),
                Set([request.volume, other, aside]).count == 3
            else {
                throw Planning.Failure(.invalid, "a replacement volume and a new name for the old one are required")
            }
            try await trash.replace(request.volume, by: other, keeping: aside, who: request.who)
            return VolumeReply()
        }
        let filling = VolumeCopyReservation(reader: reader, journal: journal)
        addRoute(VolumesAPI.beginFilling, on: router) { VolumeReply(path: try await filling.begin($0.volume)) }
        addRoute(VolumesAPI.endFilling, on: router) { request in
            try await filling.end(request.volume, who: request.who, detail: request.detail)
            return VolumeReply()
        }
        addRoute(VolumesAPI.quota, on: router) { try await setQuota($0) }
        addRoute(VolumesAPI.snapshot, on: router) { try await snapshot($0) }
    }

    private func addRoute(
        _ route: AgentRoute<VolumeRequest, VolumeReply>,
        on router: Router<BasicRequestContext>,
        _ body: @escaping @Sendable (VolumeRequest) async throws -> VolumeReply
    ) {
        router.serve(route) { call in
            await Self.reply {
                guard let request = try? await call.body()
                else {
                    throw Planning.Failure(.invalid, "the request must contain `volume` and `who`")
                }
                guard VolumeName.isValid(request.volume) else {
                    throw Planning.Failure(.invalid, "`\(request.volume)` is not a valid volume name")
                }
                return try await body(request)
            }
        }
    }

    /// Puts any error into the reply as a structured failure, so that the CLI prints the agent's own message.
    private static func reply(_ body: () async throws -> VolumeReply) async -> VolumeReply {
        do {
            return try await body()
        } catch {
            return VolumeReply(failure: Planning.Failure.of(error, while: "the request"))
        }
    }
}

extension VolumeHandlers {
    func setQuota(_ request: VolumeRequest) async throws -> VolumeReply {
        let config = try files.config()
        guard config.engine == .ceph else {
            throw Planning.Failure(
                .invalid,
                "quotas require CephFS, but this estate stores its volumes in a plain directory",
                next: "set `storage: { engine: ceph }`, which needs three hosts with disks"
            )
        }
        guard config.volumes[request.volume]?.quota == nil else {
            throw Planning.Failure(
                .invalid,
                "the estate file sets the quota of \(request.volume)",
                next: "change it there under the stack's `volumes:`, then run `trivet apply`"
            )
        }
        guard let bytes = request.quota, bytes >= 0 else {
            throw Planning.Failure(.invalid, "a quota in bytes is needed")
        }
        try await files.setQuota(request.volume, bytes: bytes)
        let detail = bytes == 0 ? "none" : ByteCount.text(bytes)
        await journal.note(
            who: request.who,
            what: JournalEntry.What.volumeQuota,
            subject: request.volume,
            detail: detail
        )
        return VolumeReply(path: config.path(of: request.volume))
    }

    func snapshots(of name: String) async throws -> VolumeReply {
        try files.requireSnapshotSupport()
        guard try await files.exists(name, within: 5) else {
            throw Planning.Failure(.invalid, "there is no volume \(name)", next: "trivet volume list")
        }
        let all = try await files.snapshots(within: 15)
        return VolumeReply(snapshots: all[name] ?? [], path: try files.config().path(of: name) + "/.snap")
    }

    func snapshot(_ request: VolumeRequest) async throws -> VolumeReply {
        try files.requireSnapshotSupport()
        let name = request.snapshot ?? "manual-" + SnapshotRotation.stamp(TaskClock.date)
        guard VolumeName.isValid(name) else {
            throw Planning.Failure(
                .invalid,
                "`\(name)` is not a valid snapshot name",
                next: "use letters, digits, _ . and -"
            )
        }
        if request.isRemoval == true {
            // An automatic snapshot may have a file that must be erased. It goes for all volumes.
            let isOwn: Bool = try await files.snapshots(within: 15)[request.volume]?.contains(name) == true
            let place: String = !isOwn && VolumePast.isOfAllVolumes(name) ? VolumeScripts.allVolumes : request.volume
            try await files.removeSnapshot(name, of: place)
        } else {
            try await files.makeSnapshot(name, of: request.volume)
        }
        await journal.note(
            who: request.who,
            what: request.isRemoval == true ? JournalEntry.What.snapshotRemoved : JournalEntry.What.snapshotMade,
            subject: request.volume,
            detail: name
        )
        return VolumeReply(snapshots: [name], path: try files.config().path(of: request.volume) + "/.snap/\(name)")
    }
}
