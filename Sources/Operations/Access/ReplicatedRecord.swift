import FoundationEssentials
import Planning
import Systems

/// A small file of which every host keeps a copy. It needs neither the agent nor the Swarm.
///
/// A host that was down has missed some changes, so the reader decides how to reconcile the copies.
struct ReplicatedRecord<Value: Sendable>: Sendable {
    /// The name of its commands in process listings.
    let name: String
    let path: String
    let encode: @Sendable (Value) -> String
    let decode: @Sendable (String) throws -> Value

    /// Returns each reachable host's copy, or nil for a host that has none. A copy that cannot be read is a failure.
    func copies(on hosts: any HostAccess) async -> HostResults<Value?> {
        let command = Command("sh", ["-c", #"[ ! -e "$1" ] || cat "$1""#, name, path], timeout: 20)
        return await hosts.each { (host: String) -> Value? in
            let text = try await hosts.run(command, on: host, "\(path) could not be read", next: Self.advice).output
            guard !text.isEmpty else { return nil }
            return try decode(text)
        }
    }

    /// Replaces the copy of every reachable host atomically. Only root can read it.
    ///
    /// - Parameter what: the error message for a host on which that fails.
    func store(_ value: Value, on hosts: any HostAccess, orFailWith what: String) async -> HostResults<CommandResult> {
        let script = #"mkdir -p "${1%/*}" && umask 077 && cat > "$1.new" && sync "$1.new" && mv "$1.new" "$1""#
        let command = Command("sh", ["-c", script, name, path], input: encode(value))
        return await hosts.each { try await hosts.run(command, on: $0, what, next: Self.advice) }
    }

    private static var advice: String { "check the host's disk, then run the same command again" }
}

extension ReplicatedRecord where Value: Codable {
    /// Creates a record that is stored as JSON.
    init(name: String, path: String) {
        self.init(
            name: name,
            path: path,
            encode: { StatusCoding.encoder().text($0) },
            decode: { try StatusCoding.decoder().decode(Value.self, from: Data($0.utf8)) }
        )
    }
}
