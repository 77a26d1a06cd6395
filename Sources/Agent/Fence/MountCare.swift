import Logging
import ServiceLifecycle
import Systems

/// Looks after this host's mount. A client that others have blocklisted never comes back: when that is seen, whatever uses
/// volumes here is ended, and the files are remounted, as another client. Until then nobody gets a volume.
struct MountCare: Service {
    /// So long a container that is just being started may take until it finds that the files are gone.
    private static let grace = Duration.seconds(4)
    /// Errors in so many looks in a row are not a mount that systemd is just renewing.
    private static let patience = 5
    /// While another metadata server takes over, files do not answer either.
    private static let hangPatience = 8

    let watch: MountWatch
    let gate: CephGate
    let users: VolumeUsers
    /// Makes the driver ask the gate again for all that is held.
    let doubt: @Sendable () async -> Void
    /// Whether there is a mount at all: with a plain directory there is none.
    let isWanted: @Sendable () -> Bool
    /// Whether Ceph has blocklisted a client. The client itself learns of that with the cluster's next map, and one that has nothing to
    /// write asks for none: its files would hang for good.
    let isBlocklisted: @Sendable (_ client: String) async -> Bool
    let journal: Journal
    let logger: Logger
    var unit: any MountUnit = SystemdMountUnit()
    var clock: any Clock<Duration> = ContinuousClock()

    struct Memory {
        /// Of the mount that was settled last.
        var device: String?
        var client: String?
        var broken = 0
        var hung = 0
    }

    func run() async throws {
        await cancelWhenGracefulShutdown {
            var memory = Memory()
            while !Task.isCancelled {
                if isWanted() { await pass(&memory) }
                guard (try? await Beat.wait(.seconds(2), clock: clock)) != nil else { return }
            }
        }
    }

    func pass(_ memory: inout Memory) async {
        let status = await watch.look()
        memory.broken = status.state == .broken ? memory.broken + 1 : 0
        memory.hung = status.state == .hung ? memory.hung + 1 : 0
        switch status.state {
        case .working: await settle(client: status.client, &memory)
        case .blocklisted: await repair(because: Self.blocklisted, &memory)
        case .broken where memory.broken >= Self.patience: await repair(because: status.words ?? "", &memory)
        case .hung, .broken:
            if let client = status.client, await isBlocklisted(client) {
                await repair(because: Self.blocklisted, &memory)
            } else if memory.hung == Self.hangPatience {
                await journal.note(what: JournalEntry.What.mountHung, subject: VolumeConfig.root)
            }
        case .missing: break
        }
    }

    private static let blocklisted = "other hosts found this one lost and blocklisted it in Ceph"

    /// Somebody may have remounted the files, such as systemd after their client died. What still has the old mount
    /// cannot use it any more; what was begun since was let in for the old client's sake.
    ///
    /// A new mount may have the old device number. Then only its client shows that it is new.
    private func settle(client: String?, _ memory: inout Memory) async {
        guard let device = watch.mount()?.device else { return }
        let isOtherClient = client != nil && memory.client != nil && client != memory.client
        if client != nil || device != memory.device { memory.client = client }
        guard device != memory.device || isOtherClient else { return }
        await gate.close(because: .mounting)
        await doubt()
        let isRemounted = memory.device != nil
        if isRemounted { await users.end { _ in true } }
        let count = users.endStrays(besides: device)
        if isRemounted || count > 0 {
            await journal.note(
                what: JournalEntry.What.mountRepaired,
                subject: VolumeConfig.root,
                detail: "its Ceph client had ended; what used the files was ended too"
            )
        }
        memory.device = device
        await gate.open(after: .mounting)
    }

    private func repair(because reason: String, _ memory: inout Memory) async {
        await gate.close(because: .mounting)
        let ended = await users.end { _ in true }
        logger.warning("the files are remounted", metadata: ["reason": "\(reason)"])
        await unit.stop()
        guard (try? await clock.sleep(for: Self.grace)) != nil else { return }
        await users.end { _ in true }
        await unit.start()
        memory.broken = 0
        memory.hung = 0
        // The gate is opened by the next look that finds the new mount working.
        memory.device = nil
        let detail = ended.isEmpty ? "nothing used them" : "ended: \(ended.joined(separator: ", "))"
        await journal.note(
            what: JournalEntry.What.mountRepaired,
            subject: VolumeConfig.root,
            detail: reason.isEmpty ? detail : "\(reason); \(detail)"
        )
    }
}
