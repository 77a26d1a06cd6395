import Planning

extension ApplyHistory {
    static let directory = "/var/lib/trivet"
    static let path = "\(directory)/applies.json"
    private static let record = ReplicatedRecord<ApplyHistory>(name: "trivet-history", path: path)

    /// Returns each reachable host's copy, or nil for a host that has none.
    static func copies(on hosts: any HostAccess) async -> HostResults<ApplyHistory?> { await record.copies(on: hosts) }

    /// Replaces the copy of every reachable host, and returns the failures.
    func store(on hosts: any HostAccess) async -> [Failure] {
        await Self.record.store(self, on: hosts, orFailWith: "recording this apply in \(Self.path) failed").failures
    }
}
