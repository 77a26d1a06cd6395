import Estate
import Planning
import Systems
import Timeouts

/// Lets this host use an exclusive volume only while it holds the volume's lock in Ceph.
///
/// The caller must serialise the calls that acquire and release the same volume.
actor CephGate: VolumeGate {
    /// The reason why this host temporarily refuses to mount any volume.
    enum CloseReason: String {
        case cutOff = "this host is cut off from the others"
        case mounting = "the file system is being remounted"
        case staleLocks = "the file system must be remounted, because this host was cut off"
    }

    private static let pause = Duration.milliseconds(400)
    /// This ends before the mount's own timeout, so that Docker receives the reason.
    private static let longestWait = Duration.seconds(90)

    private let host: String
    private let actions: any FenceActions
    private let journal: Journal
    /// Returns the storage engine. The `directory` engine shares nothing between hosts and needs no fencing.
    private let engine: @Sendable () throws -> StorageEngine
    /// The locker IDs of this host's locks whose release was attempted but not confirmed, by volume.
    private var doubtful: [String: String] = [:]
    private var closed: Set<CloseReason> = []
    /// Increases each time the gate closes, so that an acquisition that began before a remount cannot succeed after it.
    private var generation = 0

    init(
        host: String,
        actions: any FenceActions,
        journal: Journal,
        engine: @escaping @Sendable () throws -> StorageEngine
    ) {
        self.host = host
        self.actions = actions
        self.journal = journal
        self.engine = engine
    }

    func acquire(_ volume: String) async throws {
        guard try engine() == .ceph else { return }
        var waited = Duration.zero
        var stoppingUntil = Duration.zero
        while let refusal = try await refusal(of: volume) {
            // Docker copies the image's files when it creates a container, which Swarm does while the previous one still
            // stops. A refusal would then roll the deployment back.
            if case .held(let holder) = refusal, waited - stoppingUntil >= refusal.retryPeriod / 2,
                await actions.mayBeStoppingTask(on: holder)
            {
                stoppingUntil = waited
            }
            guard waited < min(stoppingUntil + refusal.retryPeriod, Self.longestWait) else {
                throw refusal.failure(volume: volume)
            }
            try await TaskClock.sleep(for: Self.pause)
            waited += Self.pause
        }
    }

    func release(_ volume: String) async throws {
        guard try engine() == .ceph else { return }
        guard let lock = try await actions.look(at: volume), lock.host == host else {
            doubtful[volume] = nil
            return
        }
        try await blocklistStaleClient(lock.client, of: volume)
        doubtful[volume] = lock.locker
        try await actions.breakLock(lock, of: volume)
        doubtful[volume] = nil
    }

    func isHeldByAnotherHost(_ volume: String) async throws -> Bool {
        guard try engine() == .ceph, let lock = try await actions.look(at: volume) else { return false }
        return lock.host != host
    }

    /// Blocklists an old Ceph client that holds a volume lock under this host's name. It may belong to an earlier
    /// server with the same name, which must never write again. Does nothing for the current client, or while CephFS is
    /// unmounted.
    private func blocklistStaleClient(_ client: String?, of volume: String) async throws {
        guard let client, let present = try? await actions.client(), client != present else { return }
        guard try await !actions.blocked().contains(client) else { return }
        try await actions.blocklist(host, client: client)
        guard try await actions.blocked().contains(client) else {
            throw Handover.Refusal.unconfirmed(host).failure(volume: volume)
        }
    }

    /// Refuses all volumes until ``open(after:)`` is called with the same reason.
    func close(because reason: CloseReason) {
        closed.insert(reason)
        generation += 1
    }

    func open(after reason: CloseReason) { closed.remove(reason) }

    func isClosed(because reason: CloseReason) -> Bool { closed.contains(reason) }

    /// Makes one attempt to acquire the volume. Returns the reason for a refusal, or nil on success.
    private func refusal(of volume: String) async throws -> Handover.Refusal? {
        try Task.checkCancellation()
        let started = generation
        if let reason = closed.min(by: { $0.rawValue < $1.rawValue }) { return .notMounted(reason.rawValue) }
        do {
            let client = try await actions.client()
            var handover = Handover(host: host, client: client, doubtful: doubtful[volume])
            if let refusal = await runHandover(&handover, volume) { return refusal }
            // Check that CephFS was not remounted meanwhile, because the lock would then name an outdated Ceph client.
            let isSame = try await actions.client() == client
            return isSame && generation == started ? nil : .notMounted(CloseReason.mounting.rawValue)
        } catch {
            return .notMounted("\(error)")
        }
    }

    private func runHandover(_ handover: inout Handover, _ volume: String) async -> Handover.Refusal? {
        while true {
            let step = handover.next()
            if case .done = step { return nil }
            if case .refuse(let refusal) = step { return refusal }
            do {
                try await perform(step, &handover, volume)
            } catch {
                handover.failed(.cephSilent("\(error)"))
            }
        }
    }

    private func perform(_ step: Handover.Step, _ handover: inout Handover, _ volume: String) async throws {
        switch step {
        case .look: handover.saw(try await actions.look(at: volume))
        case .take(let client): handover.took(try await actions.take(volume, for: client))
        case .ask(let host): handover.heard(await actions.ask(host, for: volume))
        case .judge(let host): handover.judged(await actions.judge(host))
        case .confirm(let host):
            async let mounted = actions.mounted(on: host)
            handover.confirmed(blocked: try await actions.blocked(), mounted: await mounted)
        case .blocklist(let host, let client):
            try await actions.blocklist(host, client: client)
            handover.blocklist()
        case .breakLock(let lock):
            if try await actions.breakLock(lock, of: volume) { await recordTakeover(lock, volume) }
            handover.broke()
        case .done, .refuse: break
        }
    }

    private func recordTakeover(_ lock: Handover.Lock, _ volume: String) async {
        guard lock.host != host else { return }
        await journal.note(
            what: JournalEntry.What.volumeTaken,
            subject: volume,
            detail: "the previous holder \(lock.host) is unreachable and has been blocklisted in Ceph"
        )
    }
}
