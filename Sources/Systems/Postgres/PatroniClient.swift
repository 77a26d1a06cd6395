import Escaping
import Estate
import Planning

/// The state of one PostgreSQL server, as its Patroni reports it.
package struct PostgresServer: Sendable, Equatable, Codable {
    /// Patroni's word for the state, such as `running`, `starting` or `creating replica`.
    package var state: String
    /// Whether the server takes writes, and holds the lock in etcd.
    package var isPrimary = false
    /// Whether the server is a standby that receives the primary's log.
    package var isStreaming = false
    /// Whether a setting takes effect only after a restart.
    package var needsRestart = false
    package var timeline: Int?
    /// The position in the log, in bytes, up to which the server has written or replayed.
    package var position: Int?
    /// The version as a number, such as 170006.
    package var version: Int?
    /// The hosts whose confirmation a primary's commits wait for.
    package var synchronousStandbys: [String] = []

    package var isReady: Bool { isPrimary || isStreaming }

    package var words: String {
        if isReady { return isPrimary ? "primary" : "standby" }
        let phrases = [
            "running": "not following a primary", "creating replica": "copying the primary's data",
            "start failed": "failing to start",
        ]
        return phrases[state] ?? state
    }
}

/// Asks and instructs the Patroni on one host.
package struct PatroniClient: Sendable {
    private struct Report: Decodable {
        struct Standby: Decodable {
            var name: String?
            var mode: String?

            private enum CodingKeys: String, CodingKey {
                case name = "application_name"
                case mode = "sync_state"
            }
        }

        struct Log: Decodable {
            var written: Int?
            var replayed: Int?

            private enum CodingKeys: String, CodingKey {
                case written = "location"
                case replayed = "replayed_location"
            }
        }

        var state: String
        var role: String?
        var timeline: Int?
        var version: Int?
        var log: Log?
        var standbys: [Standby]?
        var replication: String?
        var needsRestart: Bool?
        var hasNoLeader: Bool?

        private enum CodingKeys: String, CodingKey {
            case state, role, timeline
            case version = "server_version"
            case log = "xlog"
            case standbys = "replication"
            case replication = "replication_state"
            case needsRestart = "pending_restart"
            case hasNoLeader = "cluster_unlocked"
        }
    }

    private let api: MemberAPI

    package init(at address: String = "127.0.0.1", run: @escaping CommandRunner) {
        api = MemberAPI(engine: "Patroni", address: address, port: PostgresSpec.patroniPort, run: run)
    }

    package func server(within seconds: Double = 3) async throws -> PostgresServer {
        let report = try api.decode(Report.self, from: await api.send("/patroni", within: seconds).text)
        var server = PostgresServer(state: report.state)
        // Patroni 3 calls the primary `master`.
        server.isPrimary =
            report.state == "running" && ["primary", "master"].contains(report.role) && report.hasNoLeader != true
        server.isStreaming = report.replication == "streaming"
        server.needsRestart = report.needsRestart == true
        server.timeline = report.timeline
        server.position = report.log?.written ?? report.log?.replayed
        server.version = report.version
        server.synchronousStandbys = (report.standbys ?? []).filter { $0.mode == "sync" }.compactMap(\.name).sorted()
        return server
    }

    func restart() async throws { try await api.check("/restart", body: "{}", within: 900) }

    /// Promotes a standby even if it may lack commits.
    package func forcePromotion(of standby: String) async throws {
        try await api.check("/failover", body: #"{"candidate":\#(Quote.json(standby))}"#, within: 60)
    }
}
