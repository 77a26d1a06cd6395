import Planning

/// The last finished restore of a stack, which `--undo` reverses. Every host stores a copy.
struct LastRestore: Sendable, Equatable, Codable {
    /// The stamp in the names of the replaced data.
    var stamp: String
    /// The items whose previous data was kept.
    var replaced: [BackupItem]
    var isUndone = false

    /// Returns the newest copy, because a host may have been down. An undo is newer than its restore.
    static func read(of stack: String, on hosts: any HostAccess) async -> LastRestore? {
        let copies: [LastRestore] = await record(of: stack).copies(on: hosts).byHost.values.compactMap(\.self)
        return copies.max { ($0.stamp, $0.isUndone ? 1 : 0) < ($1.stamp, $1.isUndone ? 1 : 0) }
    }

    /// Throws unless at least one host has stored the record.
    func store(for stack: String, on hosts: any HostAccess) async throws {
        let results = await Self.record(of: stack).store(self, on: hosts, orFailWith: "recording the restore failed")
        if results.byHost.isEmpty, let failure = results.failures.first { throw failure }
    }

    private static func record(of stack: String) -> ReplicatedRecord<LastRestore> {
        ReplicatedRecord(name: "trivet-restores", path: "/var/lib/trivet/restores/\(stack).json")
    }
}
