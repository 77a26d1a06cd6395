import Escaping
import Estate
import Hosts
import Planning
import Systems

/// The parts of this host's member of PostgreSQL that a called election uses. The simulation replaces them.
protocol PostgresMemberProbe: Sendable {
    /// Returns the addresses that are fenced now, which may be the work of an earlier agent.
    func fencedAddresses() async throws -> Set<String>
    /// Fences exactly these addresses, and closes the connections to them.
    func fence(_ addresses: Set<String>) async throws
    func link() async throws -> CalledElection.Link
    func keys() async throws -> PatroniKeys
    /// Returns whether the transaction's conditions held.
    func commit(_ transaction: EtcdTransaction) async throws -> Bool
}

struct LocalPostgresMember: PostgresMemberProbe {
    private static let table = "inet trivet_postgres"
    /// The port between etcd's members stays open, so that a host that returns learns of the election.
    private static let ports = [PostgresSpec.serverPort, PostgresSpec.patroniPort, PostgresSpec.etcdPort]

    private let etcd = EtcdClient { try await Shell.run($0) }

    func fencedAddresses() async throws -> Set<String> {
        let listing = try await Shell.check(
            Command("nft", ["table \(Self.table); list table \(Self.table)"], timeout: 5)
        )
        return Set(listing.output.splitBytes(atAnyOf: " ,\t\n").filter { $0.splitBytes(at: ".").count == 4 })
    }

    func fence(_ addresses: Set<String>) async throws {
        let script = "table \(Self.table)\ndelete table \(Self.table)\n\(Self.rules(for: addresses))"
        try await Shell.check(Command("nft", ["-f", "-"], input: script, timeout: 5))
        let ports = Self.ports.map { "sport = :\($0) or dport = :\($0)" }.joined(separator: " or ")
        for address in addresses {
            // If the kernel cannot close sockets, the rules reset each connection at its next packet.
            _ = try? await Shell.run(
                Command("ss", ["--kill", "--tcp", "--numeric", "dst \(address) and ( \(ports) )"], timeout: 5)
            )
        }
    }

    /// Renders rules that reset connections instead of dropping them, so that Patroni does not wait for timeouts. The
    /// resets seem to come from the fenced host, and must pass.
    static func rules(for addresses: Set<String>) -> String {
        guard !addresses.isEmpty else { return "" }
        let hosts = "{ \(addresses.sorted().joined(separator: ", ")) }"
        let ports = "{ \(ports.map(String.init).joined(separator: ", ")) }"
        let chains = [("input", "saddr"), ("output", "daddr")].map { hook, peer in
            """
            \tchain \(hook) {
            \t\ttype filter hook \(hook) priority filter - 7;
            \t\ttcp flags & rst == rst accept
            \t\tip \(peer) \(hosts) tcp dport \(ports) reject with tcp reset
            \t\tip \(peer) \(hosts) tcp sport \(ports) reject with tcp reset
            \t}

            """
        }
        return "table \(table) {\n\(chains.joined())}\n"
    }

    func link() async throws -> CalledElection.Link {
        let client = PostgresClient(PostgresLogin()) { try await Shell.run($0) }
        do {
            return try await client.value(of: CalledElection.Link.query, within: 5)
        } catch let failure as Failure where failure.kind == .unreachable {
            // A server that is down or still starting confirms nothing to any primary.
            return CalledElection.Link()
        }
    }

    func keys() async throws -> PatroniKeys { try await etcd.keys(within: 1) }
    func commit(_ transaction: EtcdTransaction) async throws -> Bool { try await etcd.commit(transaction) }
}
