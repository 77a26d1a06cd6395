import EngineTypes
import Engines
import Escaping
package import Hosts
import Planning

/// Gives a Swarm of one node another address, for which Docker has no command. See docs/internals/growth.md, "The address".
package enum SwarmAddressChange: HostJob {
    /// Makes Docker use the address from its next start on.
    case prepare(String)
    /// Restarts Docker if it has not done so yet, and records the address in the Swarm's list of managers.
    case complete(String)

    package static let name = "swarm-address-change"
    private static let next = "read `journalctl -u docker` on the host, then run `trivet apply` again"

    package func run(in job: HostJobContext<Never>) async throws -> NoReply {
        switch self {
        case .prepare(let address): try SwarmStateFile.setAddress(address)
        case .complete(let address):
            let advertised = try await Shell.run(Command("docker", ["info", "--format", "{{.Swarm.NodeAddr}}"]))
            if advertised.lines != [address] {
                try SwarmStateFile.setAddress(address)
                try await Systemd.act("restart", "docker.service")
            }
            try await announce("\(address):\(SwarmStateFile.port)", at: address)
            try await compactLog()
        }
        return NoReply()
    }

    /// Replaces Raft's log by a snapshot. The log begins with the old address, to which this manager would return when
    /// it restarts. A joining manager would respond there too, and the Swarm would lose its quorum.
    private func compactLog() async throws {
        func snapshots() throws -> [String] {
            try FileSystem.names(in: "\(SwarmStateFile.directory)/raft/snap-v3-encrypted")
        }
        func set(interval: Int64, keeping entries: Int64) async throws {
            try await Docker.Client().changeSwarm { spec in
                spec["Raft"]["SnapshotInterval"] = .integer(interval)
                spec["Raft"]["LogEntriesForSlowFollowers"] = .integer(entries)
            }
        }
        let earlier: [String] = try snapshots()
        try await Stopwatch().poll(within: .seconds(60), every: .milliseconds(500)) { () -> PollResult<Void> in
            guard try !snapshots().contains(where: { $0.hasByteSuffix(".snap") && !earlier.contains($0) }) else {
                return .done(())
            }
            try await set(interval: 1, keeping: 1)
            return .waiting(nil)
        } late: { _ in
            throw Failure(.timeout, "the Swarm did not store its new address", next: Self.next)
        }
        // Docker's defaults.
        try await set(interval: 10_000, keeping: 500)
    }

    private func announce(_ endpoint: String, at address: String) async throws {
        var words = ""
        try await Stopwatch().poll(within: .seconds(60), every: .milliseconds(300)) { () -> PollResult<Void> in
            let nodes: [Docker.Node] = (try? await Docker.Client().nodes()) ?? []
            if nodes.contains(where: { $0.manager?.address == endpoint }) { return .done(()) }
            let result = try await Shell.run(try joining(as: endpoint, at: address))
            words = result.output + result.errors
            return .waiting(nil)
        } late: { _ in
            throw Failure(.timeout, "the Swarm did not accept the address \(endpoint)", words: words, next: Self.next)
        }
    }

    /// Calls Swarm's own `Join` with this manager's certificate. For a member, that only updates the address.
    private func joining(as endpoint: String, at address: String) throws -> Command {
        let certificates = "\(SwarmStateFile.directory)/certificates"
        let length = UInt8(endpoint.utf8.count)
        let request = "/run/trivet/swarm-join"
        // A gRPC frame with a message whose first field is the text.
        try HostFile.write(request, [0, 0, 0, 0, length + 2, 0x0A, length] + endpoint.utf8, mode: "0600")
        // OpenSSL does not understand the headers that Swarm writes into its key.
        let lines: [String] = HostFile.text("\(certificates)/swarm-node.key")?.splitBytes(at: "\n") ?? []
        let key: String = lines.filter { !$0.isEmpty && !$0.containsBytes(":") }.map { $0 + "\n" }.joined()
        let server = "swarm-manager:\(SwarmStateFile.port)"
        let options: [String] = [
            "--silent", "--show-error", "--http2", "--noproxy", "*", "--dump-header", "-", "--output", "/dev/null",
            "--key", "/dev/stdin", "--cert", "\(certificates)/swarm-node.crt",
            "--cacert", "\(certificates)/swarm-root-ca.crt", "--resolve", "\(server):\(address)",
            "--header", "content-type: application/grpc", "--header", "te: trailers", "--data-binary", "@\(request)",
        ]
        let url = "https://\(server)/docker.swarmkit.v1.RaftMembership/Join"
        return Command("curl", options + [url], input: key, timeout: 20)
    }
}
