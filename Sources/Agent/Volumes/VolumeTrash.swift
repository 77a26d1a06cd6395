import AgentAPI
import Escaping
import Estate
import FoundationEssentials
import Hosts
import Planning
import Systems
import Timeouts

/// Moves removed volumes to the trash, from which they can be restored until they are purged. It never moves a volume
/// that a host holds or a container refers to.
struct VolumeTrash: Sendable {
    let controller: VolumeController
    let reader: VolumeReader
    let peers: Peers
    let journal: Journal

    private var files: VolumeFiles { controller.files }

    /// Moves a volume to the trash.
    ///
    /// - Parameter isDocker: true if the request comes from Docker, which has already checked this host's containers.
    @discardableResult
    func remove(_ name: String, who: String, isDocker: Bool = false) async throws -> RemovedVolume? {
        let config = try files.config()
        let users = isDocker ? [] : try await reader.users()[name] ?? []
        try await refuse(users, of: name, isShared: config.engine == .ceph)
        let seconds = TaskClock.unixTime
        let found = try await controller.alone(with: name) { try await files.remove(name, now: seconds) }
        guard let found else { return nil }
        let removed = RemovedVolume(found, host: reader.place(config), keepDays: config.keepRemovedDays)
        await journal.note(
            who: who,
            what: JournalEntry.What.volumeRemoved,
            subject: name,
            detail: "can be restored until \(removed.purged.ISO8601Format())"
        )
        return removed
    }

    /// Renames `other` to `name`, and keeps the replaced volume under the name `aside`.
    func replace(_ name: String, by other: String, keeping aside: String, who: String) async throws {
        let config = try files.config()
        let users = try await reader.users()
        for one in [name, other] {
            try await refuse(users[one] ?? [], of: one, isShared: config.engine == .ceph, isStaying: one == name)
        }
        try await controller.alone(with: name) {
            try await controller.alone(with: other) { try await files.replace(name, by: other, keeping: aside) }
        }
        let detail = "by \(other); the previous volume is kept as \(aside)"
        await journal.note(who: who, what: JournalEntry.What.volumeReplaced, subject: name, detail: detail)
    }

    func restore(_ name: String, removal: Int?, who: String) async throws {
        let all = try await files.trash(within: 10).filter { $0.name == name }
        guard let chosen = all.last(where: { removal == nil || $0.seconds == removal }) else {
            throw Planning.Failure(
                .invalid,
                "there is no matching volume \(name) in the trash",
                next: "trivet volume list --removed"
            )
        }
        do {
            try await controller.alone(with: name) { try await files.restore(chosen) }
        } catch let failure as Planning.Failure where failure.kind == .invalid {
            throw Planning.Failure(
                .invalid,
                "the volume \(name) already exists",
                next: "run `trivet volume remove \(name)` first, then restore the older volume by its removal time"
            )
        }
        await journal.note(who: who, what: JournalEntry.What.volumeRestored, subject: name)
    }

    /// Permanently deletes the removed volumes whose retention period has expired.
    func purge() async throws {
        let keep = try files.config().keepRemovedDays
        let now = TaskClock.unixTime
        for trash in try await files.trash(within: 30) where trash.isDue(now: now, keepDays: keep) {
            try await files.purge(trash)
            await journal.note(what: JournalEntry.What.volumePurged, subject: trash.name, detail: trash.text)
        }
    }

    /// Deletes the local files that this host has kept since its volumes moved to Ceph, when they have expired.
    func purgeLocalFiles() async throws {
        let config = try files.config()
        let parent: String = Paths.directory(of: config.root)
        guard config.engine == .ceph else { return }
        for kept in try FileSystem.names(in: parent).compactMap(TrashName.init)
        where kept.name == "\(Paths.name(of: config.root))-before"
            && kept.isDue(now: TaskClock.unixTime, keepDays: config.keepRemovedDays)
        {
            let path = "\(parent)/\(kept.text)"
            try await Shell.check(Command("rm", ["-rf", "--one-file-system", "--", path]).whileProgressing)
            await journal.note(what: JournalEntry.What.volumePurged, subject: kept.name, detail: path)
        }
    }

    /// Throws if the volume is in use. As in Docker, a stopped container also counts as a user.
    ///
    /// - Parameters:
    ///   - users: the volume's containers on this host.
    ///   - isShared: true if all hosts share the volume. Each must then confirm that it does not use it.
    ///   - isStaying: true if a volume with this name will still exist. Stopped containers are then ignored.
    private func refuse(
        _ users: [VolumeStatus.User],
        of name: String,
        isShared: Bool,
        isStaying: Bool = false
    ) async throws {
        var users = users
        let others = isShared ? await peers.insist(VolumesAPI.users) : []
        for reply in others { users += reply.value?[name] ?? [] }
        // Check containers first, so that the error can name them. The later check of recorded mounts catches starting
        // ones.
        if let refusal = VolumeStatus.refusal(of: name, usedBy: users, countsStopped: !isStaying) { throw refusal }
        for reply in others { _ = try reply.evidence(about: name) }
        if isShared { try await checkPeerHolds(of: name) }
    }

    private func checkPeerHolds(of name: String) async throws {
        for reply in await peers.insist(VolumesAPI.holds) {
            let holds = try reply.evidence(about: name)
            guard holds.isSure else {
                throw Planning.Failure(
                    .refused,
                    "\(reply.peer.name) does not know yet which volumes it uses",
                    next: "run the same command again in a few seconds"
                )
            }
            guard !holds.mayHold(name) else {
                throw Planning.Failure(
                    .refused,
                    "the volume \(name) is in use on \(reply.peer.name)",
                    next: "trivet volume list"
                )
            }
        }
    }
}
