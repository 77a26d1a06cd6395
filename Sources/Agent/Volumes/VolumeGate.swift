/// Controls this host's access to exclusive volumes, which only one host may use at a time.
protocol VolumeGate: Sendable {
    /// Returns once this host has exclusive use of the volume. It also succeeds if this host already holds it.
    ///
    /// - Throws: if another host holds the volume or the holder cannot be determined.
    func acquire(_ volume: String) async throws

    /// Releases the volume if this host holds it, and otherwise does nothing.
    func release(_ volume: String) async throws

    /// Whether another host holds the volume.
    func isHeldByAnotherHost(_ volume: String) async throws -> Bool
}
