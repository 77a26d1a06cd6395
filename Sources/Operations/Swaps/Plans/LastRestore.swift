import FoundationEssentials
import Planning
import Systems

/// The last finished restore of a stack, which `--undo` reverses. Every host stores a copy.
struct LastRestore: Sendable, Equatable, Codable {
    private static let directory = "/var/lib/trivet/restores"

    /// The stamp in the names of the replaced data.
    var stamp: String
    /// The items whose previous data was kept.
    var replaced: [BackupItem]
    var isUndone = false

    /// Returns the newest copy, because a host may have been down. An undo is newer than its restore.
    static func read(of stack: String, on hosts: any HostAccess) async -> LastRestore? {
        let command = Command("sh", ["-c", #"cat "$1""#, "trivet-restores", "\(directory)/\(stack).json"], timeout: 20)
        let copies = await hosts.each { host in
            let text = try await hosts.run(command, on: host).output
            return try StatusCoding.decoder().decode(LastRestore.self, from: Data(text.utf8))
        }
        return copies.byHost.values.max { ($0.stamp, $0.isUndone ? 1 : 0) < ($1.stamp, $1.isUndone ? 1 : 0) }
    }

    /// Throws unless at least one host has stored the record.
    func store(for stack: String, on hosts: any HostAccess) async throws {
        let script = #"mkdir -p "${1%/*}" && cat > "$1.new" && sync "$1.new" && mv "$1.new" "$1""#
        let arguments = ["-c", script, "trivet-restores", "\(Self.directory)/\(stack).json"]
        let command = Command("sh", arguments, input: StatusCoding.encoder().text(self))
        let results = await hosts.each {
            try await hosts.run(command, on: $0, "recording the restore failed", next: "check the host's disk")
        }
        if results.byHost.isEmpty, let failure = results.failures.first { throw failure }
    }
}
