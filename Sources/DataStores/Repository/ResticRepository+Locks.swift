import Engines
import Escaping
import Hosts
import Planning
import Synchronization
import Systems
import Timeouts

/// restic considers a lock stale when its process on this host is gone, or when it has not been renewed for 30 minutes.
extension ResticRepository {
    enum LockKind { case exclusive, any }

    /// Waits until the repository has no locks, but only as long as a dead host's lock needs to expire.
    func awaitOthers() async throws { try await awaitLocks(.any, atMost: .seconds(40 * 60)) }

    /// Waits until the repository has no lock of this kind. Stale locks are removed, so without `limit` it waits for as
    /// long as another process keeps working.
    func awaitLocks(_ kind: LockKind, atMost limit: Duration? = nil) async throws {
        let start = TaskClock.now
        var shown: String?
        defer { if shown != nil { log.wait(for: nil) } }
        while let lock = try await blockingLock(kind) {
            if lock != shown { log.wait(for: lock) }
            shown = lock
            let waited = TaskClock.now - start
            if let limit, waited >= limit { return }
            try await TaskClock.sleep(for: .seconds(waited < .seconds(60) ? 3 : 30))
        }
    }

    /// Runs `work`, and runs it again after each exclusive lock that has made it fail.
    ///
    /// - Parameter work: must write restic's errors to the given log.
    func repeatingAfterLocks(_ work: (JobLog) async throws -> Void) async throws {
        for _ in 0..<3 {
            let refusal = LockRefusal()
            var watched: JobLog = log
            watched.say = { [say = log.say] (text: String) in
                refusal.look(at: text)
                say(text)
            }
            do { return try await work(watched) } catch {
                guard refusal.isSeen, !Task.isCancelled else { throw error }
            }
            try await awaitLocks(.exclusive)
        }
        try await work(log)
    }

    /// Removes stale locks, and describes one that remains.
    private func blockingLock(_ kind: LockKind) async throws -> String? {
        guard try await !lockIDs().isEmpty else { return nil }
        _ = try? await output(of: ["unlock", "--quiet"])
        // List the locks again, because restic 0.14 retries for a long time to read a lock that is gone.
        for id in try await lockIDs() {
            guard let lock = await lock(id), kind == .any || lock.exclusive else { continue }
            return
                "lock \(id.prefix(8)) of process \(lock.pid) on \(lock.hostname.visible), last renewed at \(lock.renewal)"
        }
        return nil
    }

    private func lockIDs() async throws -> [String] {
        try await output(of: ["list", "locks", "--no-lock", "--quiet"]).splitBytes(at: "\n")
    }

    /// Returns nil if the lock has gone in the meantime.
    private func lock(_ id: String) async -> Restic.Lock? {
        let result = try? await Shell.run(command(["cat", "lock", "--no-lock", id]))
        return result.flatMap { try? Restic.decode(Restic.Lock.self, from: $0.output) }
    }
}

/// Notes whether restic has said that it could not lock the repository. Before version 0.17, its exit status does not.
private final class LockRefusal: Sendable {
    private let seen = Mutex(false)

    var isSeen: Bool { seen.withLock { $0 } }

    func look(at text: String) {
        if text.containsBytes("repository is already locked") { seen.withLock { $0 = true } }
    }
}
