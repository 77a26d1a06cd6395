import AsyncHTTPClient
import Engines
import FoundationEssentials
import Hosts
import Hummingbird
import Logging
import Planning
import ServiceLifecycle
import Synchronization
import Systems

/// The part of the agent that runs the Cloudflare Tunnel connector while the local Caddy responds.
struct TunnelPart: AgentPart {
    let system = TunnelSystem.name
    let services: [any Service]
    private let controller: ConnectorController
    private let peers: Peers

    init(_ context: AgentContext) {
        peers = context.peers
        let hasTunnel = context.settings.wayIn?.hasTunnel == true
        let peers = context.peers
        func local(_ port: Int) -> Wire {
            Wire(http: context.http, base: "http://127.0.0.1:\(port)", deadline: .seconds(2))
        }
        controller = ConnectorController(
            host: context.settings.host,
            caddy: local(context.settings.edgePort),
            connector: local(TunnelSystem.readyPort),
            journal: context.journal,
            isWanted: { hasTunnel && HostFile.exists(TunnelSystem.token) },
            othersServe: {
                let others = await peers.ask(TunnelAPI.host)
                return others.contains { ($0.value?.connections ?? 0) > 0 }
            }
        )
        services = hasTunnel ? [controller] : []
    }

    func addRoutes(to router: Router<BasicRequestContext>) {
        router.serve(TunnelAPI.host) { _ in await controller.status() }
        router.serve(TunnelAPI.estate) { _ in
            let others = await peers.ask(TunnelAPI.host)
            let all = others.map { $0.value ?? TunnelStatus(host: $0.peer.name, problem: $0.problem) }
            return (all + [await controller.status()]).sorted { $0.host < $1.host }
        }
    }

    func health() async -> SystemHealth? {
        let status = await controller.status()
        guard let problem = status.problem else { return nil }
        return SystemHealth(problems: ["\(status.host): \(problem)"])
    }

    func metrics(_ page: inout MetricsPage) async {
        guard let connections = await controller.status().connections else { return }
        page.family("trivet_tunnel_connections", "gauge", "Connections of the host's connector to Cloudflare.")
        page.sample([], connections)
    }
}

/// Starts and stops the Cloudflare Tunnel connector (cloudflared) according to Caddy's health.
struct ConnectorController: CancellableService {
    private struct Ready: Decodable {
        var readyConnections: Int
        var connectorId: String?
    }

    let host: String
    let caddy: Wire
    let connector: Wire
    let journal: Journal
    /// Whether the connector should run at all. This is false until `trivet apply` has installed the tunnel token.
    var isWanted: @Sendable () -> Bool
    /// Whether another host is connected to Cloudflare. The last connector is never stopped, because the operator's own
    /// access may depend on it.
    var othersServe: @Sendable () async -> Bool

    func work() async {
        var gate = ConnectorGate()
        while (try? await SharedTimer.wait()) != nil {
            if isWanted() { await pass(&gate) }
        }
    }

    func pass(_ gate: inout ConnectorGate) async {
        guard let action = gate.next(caddyAnswers: await caddyAnswers()) else { return }
        if action == .stop, await !othersServe() { return gate.failed() }
        // Do not block, because a stopping connector first finishes its open requests.
        let command = Command("systemctl", [action.rawValue, "--no-block", TunnelSystem.unit], timeout: 10)
        guard await Logger.agent.run(command)?.succeeded == true else { return gate.failed() }
        guard action == .stop else { return }
        await journal.note(
            what: JournalEntry.What.connectorStopped,
            subject: host,
            detail: "Caddy does not respond; requests from the Internet go to the other hosts"
        )
    }

    func status() async -> TunnelStatus {
        guard isWanted() else { return TunnelStatus(host: host) }
        guard await caddyAnswers() else {
            return TunnelStatus(
                host: host,
                connections: 0,
                problem: "Caddy does not respond, so this host receives no requests from the Internet"
            )
        }
        let answer = try? await connector.send(.get, "/ready")
        let ready = answer.flatMap { try? JSONDecoder().decode(Ready.self, from: Data($0.body)) }
        let count = ready?.readyConnections ?? 0
        let problem =
            count > 0 ? nil : "no connection to Cloudflare: see `journalctl -u \(TunnelSystem.unit)` on that host"
        return TunnelStatus(host: host, connections: count, connector: ready?.connectorId, problem: problem)
    }

    /// Whether Caddy sends an HTTP response, regardless of its status code.
    private func caddyAnswers() async -> Bool {
        (try? await caddy.send(.get, "/", headers: [("Host", "edge.trivet")])) != nil
    }
}
