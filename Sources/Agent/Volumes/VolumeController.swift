import FoundationEssentials
import Hosts
import Logging
import Planning
import Systems
import Timeouts

/// Tracks the mounts of each volume on this host. The first mount acquires the volume's lock, and the last unmount
/// releases it. Each step is saved before the next, so the agent can be killed at any point:
/// - A mount saves a hold (a record that a container uses the volume), acquires the lock, and then responds to Docker.
/// - An unmount removes the hold, releases the lock, and then forgets the volume.
///
/// ``reconcile(with:)`` releases holds that no container uses.
actor VolumeController {
    /// The mount timeout in seconds. It is below Docker's two minutes, so that Docker receives a useful error.
    static let mountTimeoutSeconds: Double = 100

    let files: VolumeFiles
    private let gate: any VolumeGate
    private let store: any HeldStore
    private let journal: Journal
    private let logger: Logger
    /// Kills the containers and processes that use a volume on this host, and returns their names.
    private let end: @Sendable (_ volume: String) async -> [String]
    private let volumeLocks = KeyedLock()
    private var held: HeldVolumes
    /// The volumes whose lock has been confirmed since this agent started.
    private var confirmed: Set<String> = []
    /// The error for each volume that local containers use although its lock could not be acquired.
    private var lockErrors: [String: String] = [:]
    private var lastObservation: HeldVolumes.UsageObservation?
    /// Whether the saved list of volume mounts has been checked against the running containers.
    private var isSure = false

    init(
        files: VolumeFiles,
        gate: any VolumeGate,
        store: any HeldStore,
        journal: Journal,
        logger: Logger,
        boot: String = BootID.read(),
        end: @escaping @Sendable (_ volume: String) async -> [String]
    ) {
        self.files = files
        self.gate = gate
        self.store = store
        self.journal = journal
        self.logger = logger
        self.end = end
        held = store.read() ?? HeldVolumes(boot: boot)
        held.begin(boot: boot)
    }

    /// Handles Docker's mount request. Returns the volume's path once this host may use it.
    func mount(_ name: String, id: String) async throws -> String {
        let deadline = TaskClock.now + .seconds(Self.mountTimeoutSeconds)
        return try await volumeLocks.take(name) {
            try self.refuseWhileCopied(name)
            let config = try self.files.config()
            if try await !self.files.exists(name, within: Self.left(until: deadline)) {
                try await self.createMissing(name, as: config.volumes[name], until: deadline)
            }
            try await self.hold(name, id: id, isExclusive: config.isExclusive(name), until: deadline)
            return config.path(of: name)
        }
    }

    /// Creates a stack's volume that Docker wants to mount without having created it.
    ///
    /// While the file system is slow or the agent is down, the driver reports that every stack's volume exists. Docker
    /// then skips its request to create the volume.
    private func createMissing(
        _ name: String,
        as definition: VolumeConfig.Entry?,
        until deadline: TaskClock.Instant
    ) async throws {
        guard let definition else {
            throw Planning.Failure(
                .refused,
                "the volume \(name) no longer exists",
                next: "run `trivet volume list --removed` to see whether it can be restored"
            )
        }
        try await files.make(name, quota: definition.quota, within: Self.left(until: deadline))
    }

    func unmount(_ name: String, id: String) async throws {
        try await volumeLocks.take(name) { try await self.dropHold(name, id: id) }
    }

    /// Unmounts a volume that will probably be mounted again at once. Its lock stays until the next reconciliation, or
    /// until another host requests it.
    func unmountKeepingLock(_ name: String, id: String) async throws {
        try await volumeLocks.take(name) { try self.change { $0.drop(name, id: id) } }
    }

    /// Acquires the lock of a volume that will be mounted soon, and keeps it as ``unmountKeepingLock(_:id:)`` does.
    func lockInAdvance(_ name: String) async throws {
        let id = "takeover"
        let deadline = TaskClock.now + .seconds(Self.mountTimeoutSeconds)
        try await volumeLocks.take(name) {
            guard !self.isHeld(name), try self.files.config().isExclusive(name) else { return }
            try await self.hold(name, id: id, isExclusive: true, until: deadline)
            try self.change { $0.drop(name, id: id) }
        }
    }

    /// Whether a container on this host uses the volume or is currently mounting it.
    func isHeld(_ name: String) -> Bool { held.isHeld(name) }

    struct Holds {
        var held: [String]
        var isSure: Bool
    }

    func holds() -> Holds { Holds(held: held.held, isSure: isSure) }

    /// Discards all lock confirmations, so that the next reconciliation rechecks every held volume.
    func doubt() { confirmed = [] }

    enum YieldResult: Sendable { case held, unsure, free }

    /// Releases the volume for another host, unless it is in use or being mounted on this host.
    func yield(_ name: String) async throws -> YieldResult {
        guard !held.isHeld(name) else { return .held }
        guard isSure else { return .unsure }
        return try await volumeLocks.take(name) {
            guard !self.isHeld(name) else { return .held }
            try await self.gate.release(name)
            return .free
        }
    }

    func trouble(of name: String) -> String? { lockErrors[name] }

    /// Runs `body` with exclusive access to an unused volume, for example to remove it.
    func alone<Value: Sendable>(with name: String, _ body: @Sendable () async throws -> Value) async throws -> Value {
        let deadline = TaskClock.now + .seconds(Self.mountTimeoutSeconds)
        return try await volumeLocks.take(name) {
            guard !self.isHeld(name) else { throw Self.inUse(name) }
            let id = "agent"
            let isExclusive = try self.files.config().isExclusive(name)
            try await self.hold(name, id: id, isExclusive: isExclusive, until: deadline)
            let result: Result<Value, any Error> = await .of { try await body() }
            try await self.dropHold(name, id: id)
            return try result.get()
        }
    }

    private static func inUse(_ name: String) -> Planning.Failure {
        Planning.Failure(.refused, "the volume \(name) is in use on this host", next: "trivet volume list")
    }

    private static func left(until deadline: TaskClock.Instant) throws -> Double {
        let left = Double((deadline - .now).components.seconds)
        guard left >= 1 else {
            throw Planning.Failure(.timeout, "timed out waiting for earlier operations on the volume")
        }
        return left
    }

    private func hold(
        _ name: String,
        id: String,
        isExclusive: Bool,
        until deadline: TaskClock.Instant
    ) async throws {
        try change { $0.take(name, id: id, at: TaskClock.uptime) }
        do {
            // Acquire the volume's lock on every mount, because a CephFS remount may have invalidated the earlier lock.
            if isExclusive { try await acquire(name, until: deadline) }
            confirmed.insert(name)
            lockErrors[name] = nil
        } catch {
            await journal.note(what: JournalEntry.What.volumeRefused, subject: name, detail: Self.line(error))
            // If this cleanup fails, the next reconciliation completes it.
            await Logger.agent.attempt("releasing the volume \(name)") { try await dropHold(name, id: id) }
            throw error
        }
    }

    private func acquire(_ name: String, until deadline: TaskClock.Instant) async throws {
        let gate = gate
        try await withDeadline(seconds: try Self.left(until: deadline)) {
            try await gate.acquire(name)
        } onExpiry: {
            Planning.Failure(.timeout, "timed out verifying that no other host uses the volume \(name)")
        }
    }

    private func dropHold(_ name: String, id: String) async throws {
        try change { $0.drop(name, id: id) }
        await release(name)
    }

    /// Releases the lock of a volume with no mounts left on this host. A failure is retried later, not reported to
    /// Docker.
    private func release(_ name: String) async {
        guard held.isLoose(name) else { return }
        confirmed.remove(name)
        lockErrors[name] = nil
        do {
            try await gate.release(name)
            try change { $0.forget(name) }
        } catch {
            logger.warning("cannot release a volume yet", metadata: ["volume": "\(name)", "problem": "\(error)"])
        }
    }

    /// Edits the record of which volumes this host uses. The edit takes effect only after it has been written to disk.
    private func change(_ edit: (inout HeldVolumes) -> Void) throws {
        var next = held
        edit(&next)
        guard next != held else { return }
        try store.write(next)
        held = next
    }
}

extension VolumeController {
    /// Keeps containers from mounting the volume while files are copied into it. The reservation ends with
    /// ``unmount(_:id:)``, or automatically when no copy is running.
    func reserve(_ name: String) async throws {
        let deadline = TaskClock.now + .seconds(Self.mountTimeoutSeconds)
        try await volumeLocks.take(name) {
            guard self.held.holds(of: name).allSatisfy({ $0 == HeldVolumes.copy }) else { throw Self.inUse(name) }
            let isExclusive = try self.files.config().isExclusive(name)
            try await self.hold(name, id: HeldVolumes.copy, isExclusive: isExclusive, until: deadline)
        }
    }

    private func refuseWhileCopied(_ name: String) throws {
        guard held.holds(of: name).contains(HeldVolumes.copy) else { return }
        throw Planning.Failure(
            .locked,
            "files are being copied into the volume \(name)",
            next: "wait for the copy to finish; the mount is retried automatically"
        )
    }

    /// Compares the recorded mounts with Docker's containers. Releases unused volumes and confirms the locks of used
    /// ones.
    func reconcile(with look: HeldVolumes.UsageObservation) async throws {
        let before = Set(held.held)
        let previous = lastObservation
        lastObservation = look
        try change {
            $0.reconcile(with: look, after: previous ?? HeldVolumes.UsageObservation(uses: [:]), at: TaskClock.uptime)
        }
        for name in before.subtracting(held.held).sorted() {
            await journal.note(
                what: JournalEntry.What.volumeLetGo,
                subject: name,
                detail: "no container uses it, but no unmount request arrived from Docker"
            )
        }
        isSure = previous != nil
        try await settle()
    }

    /// Completes pending lock releases and confirmations. This also works at startup, before Docker responds.
    func settle() async throws {
        for name in held.loose {
            try await volumeLocks.take(name) { await self.release(name) }
        }
        guard let config = try? files.config() else { return }
        for name in held.held where config.isExclusive(name) && !confirmed.contains(name) {
            try await volumeLocks.take(name) { await self.confirm(name) }
        }
    }

    private func confirm(_ name: String) async {
        guard held.isHeld(name), !confirmed.contains(name) else { return }
        do {
            try await acquire(name, until: .now + .seconds(30))
            confirmed.insert(name)
            lockErrors[name] = nil
        } catch {
            let isNews = lockErrors[name] == nil
            lockErrors[name] = Self.line(error)
            let ended = await endUsers(of: name)
            guard isNews || !ended.isEmpty else { return }
            let detail = ended.isEmpty ? "" : "; killed on this host: \(ended.joined(separator: ", "))"
            await journal.note(what: JournalEntry.What.volumeRefused, subject: name, detail: Self.line(error) + detail)
        }
    }

    /// Kills the volume's local users if another host holds its lock, because two hosts must not write to it.
    private func endUsers(of name: String) async -> [String] {
        guard (try? await gate.isHeldByAnotherHost(name)) == true else { return [] }
        return await end(name)
    }

    static func line(_ error: any Error) -> String {
        "\(error)".split(whereSeparator: \.isNewline).map { $0.drop { $0 == " " } }.joined(separator: " ")
    }
}
