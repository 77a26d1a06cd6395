import Escaping
import Estate
import FoundationEssentials
import Planning

/// Reads and changes etcd through the member on one host. Its JSON has numbers as strings, and keys in base64.
package struct EtcdClient: Sendable {
    package struct Member: Sendable, Equatable, Decodable {
        package var id: String
        /// The host's name, or nil until the member has started for the first time.
        package var name: String?
        var peerURLs: [String]
        var isLearner: Bool?

        private enum CodingKeys: String, CodingKey {
            case id = "ID"
            case name, peerURLs, isLearner
        }
    }

    /// What one member says about itself. It needs no quorum.
    package struct Identity: Sendable, Equatable {
        var cluster: String
        var member: String
        package var isLeader = false
    }

    private let api: MemberAPI

    package init(run: @escaping CommandRunner) {
        api = MemberAPI(engine: "etcd", address: "127.0.0.1", port: PostgresSpec.etcdPort, run: run)
    }

    /// Whether this member is part of a quorum.
    package func isHealthy(within seconds: Double = 3) async -> Bool { await health(within: seconds) ?? false }

    /// Returns whether the member is part of a quorum, or nil if it does not respond in time.
    package func health(within seconds: Double) async -> Bool? {
        do { return try await api.check("/health", within: seconds).containsBytes(#""health":"true""#) } catch {
            return (error as? Failure)?.kind == .timeout ? nil : false
        }
    }

    package func identity() async throws -> Identity {
        struct Status: Decodable {
            var header: [String: String]
            var leader: String?
        }
        let status = try await post("maintenance/status", "{}", as: Status.self)
        let member = status.header["member_id"] ?? ""
        return Identity(cluster: status.header["cluster_id"] ?? "", member: member, isLeader: status.leader == member)
    }

    package func members() async throws -> [Member] {
        struct List: Decodable { var members: [Member] }
        return try await post("cluster/member/list", "{}", as: List.self).members
    }

    func addLearner(at url: String) async throws {
        try await post("cluster/member/add", #"{"peerURLs":[\#(Quote.json(url))],"isLearner":true}"#)
    }

    func promote(_ id: String) async throws { try await post("cluster/member/promote", #"{"ID":\#(Quote.json(id))}"#) }
    func remove(_ id: String) async throws { try await post("cluster/member/remove", #"{"ID":\#(Quote.json(id))}"#) }

    func move(_ id: String, to url: String) async throws {
        try await post("cluster/member/update", #"{"ID":\#(Quote.json(id)),"peerURLs":[\#(Quote.json(url))]}"#)
    }

    package func handLead(to id: String) async throws {
        try await post("maintenance/transfer-leadership", #"{"targetID":\#(Quote.json(id))}"#)
    }

    /// Reads Trivet's and Patroni's keys.
    ///
    /// - Parameter mayBeStale: whether the member may respond without a quorum.
    package func keys(mayBeStale: Bool = false, within seconds: Double = 3) async throws -> PatroniKeys {
        struct Range: Decodable { var kvs: [[String: String]]? }
        let request = #"{\#(Self.range(of: PatroniKeys.root)),"serializable":\#(mayBeStale)}"#
        let pairs = try await post("kv/range", request, as: Range.self, within: seconds).kvs ?? []
        return PatroniKeys(
            pairs.reduce(into: [:]) { all, pair in
                let revision = pair["mod_revision"].flatMap { Int($0) } ?? 0
                all[Self.decoded(pair["key"])] = PatroniKeys.Entry(
                    value: Self.decoded(pair["value"]),
                    revision: revision
                )
            }
        )
    }

    /// Makes a change if all its conditions hold, and returns whether they did.
    @discardableResult
    package func commit(_ transaction: EtcdTransaction) async throws -> Bool {
        struct Outcome: Decodable { var succeeded: Bool? }
        let conditions = transaction.revisions.sorted { $0.key < $1.key }.map { key, revision in
            #"{"key":\#(Self.encoded(key)),"target":"MOD","result":"EQUAL","mod_revision":"\#(revision)"}"#
        }
        let key = Self.encoded(transaction.key)
        let change =
            transaction.value.map { #"{"request_put":{"key":\#(key),"value":\#(Self.encoded($0))}}"# }
            ?? #"{"request_delete_range":{"key":\#(key)}}"#
        let request = #"{"compare":[\#(conditions.joined(separator: ","))],"success":[\#(change)]}"#
        return try await post("kv/txn", request, as: Outcome.self, within: 2).succeeded == true
    }

    /// Makes Patroni forget its cluster, so that it accepts data with another system identifier.
    func deleteAllKeys() async throws { try await post("kv/deleterange", "{\(Self.range(of: PatroniKeys.root))}") }

    private func post(_ path: String, _ body: String) async throws {
        try await api.check("/v3/\(path)", body: body, within: 10)
    }

    private func post<Value: Decodable>(_ path: String, _ body: String, as type: Value.Type, within seconds: Double = 3)
        async throws -> Value
    {
        try api.decode(type, from: await api.check("/v3/\(path)", body: body, within: seconds))
    }

    /// Selects the keys below a path that ends with a slash. The next byte after the slash is `0`.
    private static func range(of path: String) -> String {
        #""key":\#(encoded(path)),"range_end":\#(encoded(path.dropLast() + "0"))"#
    }

    private static func encoded(_ text: String) -> String { "\"\(Data(text.utf8).base64EncodedString())\"" }

    private static func decoded(_ text: String?) -> String {
        String(decoding: text.flatMap { Data(base64Encoded: $0) } ?? Data(), as: UTF8.self)
    }
}

/// A change of one key in etcd, which takes place only if other keys have not changed since they were read.
package struct EtcdTransaction: Sendable, Equatable {
    package var key: String
    /// The new value, or nil to delete the key.
    package var value: String?
    /// The revision that each key must still have. That of a missing key is 0.
    package var revisions: [String: Int] = [:]
}
