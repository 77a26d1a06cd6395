import Systems

/// The I/O that fencing a volume requires. ``Handover`` decides which operation comes next.
protocol FenceActions: Sendable {
    /// Returns the Ceph client of this host's CephFS mount.
    ///
    /// - Throws: ``NotMounted`` when there is none, or when it was blocklisted.
    func client() async throws -> String
    /// Returns the volume's current lock, or nil if it is unlocked.
    func look(at volume: String) async throws -> Handover.Lock?
    /// Locks the volume for `client`. Returns false if it is already locked.
    func take(_ volume: String, for client: String) async throws -> Bool
    /// Breaks exactly this lock, never one that was acquired later. Returns false if it was already released.
    @discardableResult
    func breakLock(_ lock: Handover.Lock, of volume: String) async throws -> Bool
    /// Requests that the host's agent release the volume if nothing on that host uses it.
    func ask(_ host: String, for volume: String) async -> Handover.ReleaseResult
    /// Returns whether Swarm may be stopping a container on the host, which could then release a volume.
    func mayBeStoppingTask(on host: String) async -> Bool
    func judge(_ host: String) async -> Absence
    /// Returns the clients on the Ceph monitors' blocklist.
    func blocked() async throws -> Set<String>
    /// Returns the host's clients that have CephFS mounted, or nil if the metadata server does not respond.
    func mounted(on host: String) async -> Set<String>?
    func blocklist(_ host: String, client: String?) async throws
}
