/// A state machine for one attempt to acquire an exclusive volume. It does no I/O: the caller performs each step and
/// reports the result.
///
/// The volume's holder has an exclusive lock in Ceph that names its host and the Ceph client of its mount. A free lock
/// is simply taken. If another host holds it, there are two cases:
/// - The holder's agent responds. It releases its own lock on request, provided that nothing there uses the volume.
/// - The holder does not respond and is known to be down. It is blocklisted in Ceph, and then its lock is broken.
///
/// Another host's lock is never broken before Ceph confirms that its client is blocklisted. This rules out two writers
/// even if the failure detection is wrong.
/// See docs/internals/files.md, "The fence".
package struct Handover: Sendable, Equatable {
    /// One acquisition of a volume's lock in Ceph.
    package struct Lock: Sendable, Equatable, Hashable {
        /// An ID that is unique to this acquisition. Breaking a lock by this ID never affects a later acquisition.
        package var locker: String
        package var cookie: String
        package var host: String
        /// The Ceph client of the holder's mount, or nil if the lock was taken manually.
        package var client: String?

        package init(locker: String, cookie: String, host: String, client: String?) {
            self.locker = locker
            self.cookie = cookie
            self.host = host
            self.client = client
        }
    }

    /// The response of the holder's agent to a request to release a volume.
    package enum ReleaseResult: String, Sendable, Codable {
        /// The holder no longer uses the volume and has released the lock.
        case letGo
        case held
        /// The holder's agent has just started and does not know yet which containers are running.
        case unsure
        case silent
    }

    package enum Step: Sendable, Equatable {
        case look
        /// Acquire the lock for the given Ceph client of this host.
        case take(String)
        case ask(String)
        case judge(String)
        /// Read Ceph's blocklist and the host's CephFS clients, to verify that all of them are blocklisted.
        case confirm(host: String)
        /// Blocklist the given client and the host's other CephFS clients.
        case blocklist(host: String, client: String?)
        case breakLock(Lock)
        case done
        case refuse(Refusal)
    }

    private enum LockState: Sendable, Equatable {
        case nothing, free
        case locked(Lock)
    }

    private let host: String
    /// The Ceph client of this host's current CephFS mount.
    private let client: String
    /// The locker ID of a lock that this host tried to release without getting a confirmation.
    private let doubtful: String?
    private var lockState = LockState.nothing
    private var last: Lock?
    private var answer: ReleaseResult?
    private var absence: Absence?
    private var isConfirmed: Bool?
    private var triedToBlocklist = false
    private var releaseResponses = 0
    private var isDone = false
    private var trouble: Refusal?

    package init(host: String, client: String, doubtful: String? = nil) {
        self.host = host
        self.client = client
        self.doubtful = doubtful
    }

    package func next() -> Step {
        if let trouble { return .refuse(trouble) }
        if isDone { return .done }
        switch lockState {
        case .nothing: return .look
        case .free: return .take(client)
        case .locked(let lock): return lock.host == host ? own(lock) : foreign(lock)
        }
    }

    private func own(_ lock: Lock) -> Step {
        // Replace a lock from this host's earlier CephFS mount. That blocklists the old Ceph client, so it cannot flush
        // pending writes.
        guard lock.client == client else { return replace(lock) }
        return lock.locker == doubtful ? .breakLock(lock) : .done
    }

    private func foreign(_ lock: Lock) -> Step {
        switch answer {
        case nil, .letGo?: return releaseResponses < 3 ? .ask(lock.host) : .refuse(.held(lock.host))
        case .held: return .refuse(.held(lock.host))
        case .unsure: return .refuse(.unsure(lock.host))
        case .silent: break
        }
        switch absence {
        case nil: return .judge(lock.host)
        case .present: return .refuse(.silentButReady(lock.host))
        case .unclear: return .refuse(.unclear(lock.host))
        case .gone: return replace(lock)
        }
    }

    private func replace(_ lock: Lock) -> Step {
        guard let isConfirmed else { return .confirm(host: lock.host) }
        if isConfirmed { return .breakLock(lock) }
        return triedToBlocklist ? .refuse(.unconfirmed(lock.host)) : .blocklist(host: lock.host, client: lock.client)
    }
}

extension Handover {
    /// Records the volume's current lock, which is nil if the volume is unlocked.
    package mutating func saw(_ lock: Lock?) {
        if lock != last { releaseResponses = 0 }
        last = lock
        answer = nil
        absence = nil
        isConfirmed = nil
        triedToBlocklist = false
        lockState = lock.map(LockState.locked) ?? .free
    }

    /// Records the result of taking the lock. `isOurs` is false if another host took it first.
    package mutating func took(_ isOurs: Bool) {
        isDone = isOurs
        lockState = .nothing
    }

    package mutating func heard(_ answer: ReleaseResult) {
        self.answer = answer
        guard answer == .letGo else { return }
        releaseResponses += 1
        lockState = .nothing
    }

    package mutating func judged(_ absence: Absence) { self.absence = absence }

    /// Records an attempt to blocklist the holder. The next step verifies it against Ceph's blocklist.
    package mutating func blocklist() {
        triedToBlocklist = true
        isConfirmed = nil
    }

    /// Records whether all of the holder's clients are blocklisted.
    ///
    /// - Parameter blocked: the clients on the Ceph monitors' blocklist.
    /// - Parameter mounted: the holder's clients that still have CephFS mounted, or nil if they are unknown.
    package mutating func confirmed(blocked: Set<String>, mounted: Set<String>?) {
        guard case .locked(let lock) = lockState else { return }
        // Collect the Ceph clients that must be blocklisted. If this host holds the lock, leave out its current mount.
        var all = lock.host == host ? [] : mounted ?? []
        if let client = lock.client { all.insert(client) }
        // A lock that names no client could belong to any client on its host, so all of them must be known.
        let isKnown = lock.client != nil || (lock.host != host && mounted != nil)
        isConfirmed = isKnown && all.isSubset(of: blocked)
    }

    /// Records that the lock no longer exists. The next step tries to take it, which another host may do first.
    package mutating func broke() { lockState = .free }

    package mutating func failed(_ refusal: Refusal) { trouble = refusal }
}
