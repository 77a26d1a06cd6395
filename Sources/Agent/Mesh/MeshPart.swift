import Escaping
import Estate
import Hosts
import Logging
import Planning
import ServiceLifecycle
import Systems

/// Restores the WireGuard interface and its routes, and reports peers without a recent handshake.
struct MeshPart: AgentPart, CancellableService {
    let system = MeshSystem.name
    let settings: AgentSettings
    let journal: Journal

    var services: [any Service] { settings.hasMesh == true ? [self] : [] }

    func work() async {
        while (try? await SharedTimer.wait()) != nil {
            if !isUp { await restore() }
        }
    }

    private var isUp: Bool { Self.hasRoutes(in: HostFile.text("/proc/net/route") ?? "") }

    /// Whether the interface has its route, and the same range is unreachable without it.
    static func hasRoutes(in table: String) -> Bool {
        let routes = table.splitBytes(at: "\n").map { $0.splitBytes(at: "\t") }.filter { $0.count > 1 }
        guard let own = routes.first(where: { $0[0] == Mesh.device }) else { return false }
        return routes.contains { $0[0] == "*" && $0[1] == own[1] }
    }

    /// Restarts the unit, which keeps what still works. The interface of wireguard-go ends with its process, and
    /// systemd-networkd deletes the routes of others when it restarts.
    private func restore() async {
        let restart = Command("systemctl", ["try-restart", MeshSystem.unit], timeout: 20)
        guard await Logger.agent.run(restart)?.succeeded == true, isUp else {
            try? await SharedTimer.wait(.seconds(10))
            return
        }
        await journal.note(
            what: "mesh restored",
            subject: settings.host,
            detail: "its interface or a route was missing"
        )
    }

    func health() async -> SystemHealth? {
        guard settings.hasMesh == true, let state = await Logger.agent.run(MeshCommands.state) else { return nil }
        return Self.health(of: HostMesh(lines: state.lines), settings)
    }

    /// Returns only notes, because a host that cannot be reached is a problem already.
    static func health(of mesh: HostMesh, _ settings: AgentSettings) -> SystemHealth? {
        let notes: [String] = settings.peers.compactMap { peer in
            guard let known = mesh.peers[peer.address] else {
                return "\(settings.host) lacks the WireGuard key of \(peer.name): run `trivet apply`"
            }
            guard !known.isConnected else { return nil }
            let period = known.handshakeAge.map { " for \(Age.text($0))" } ?? ""
            return "\(settings.host) has had no WireGuard handshake with \(peer.name)\(period). "
                + "If \(peer.name) is running, run `trivet plan`"
        }
        return notes.isEmpty ? nil : SystemHealth(notes: notes)
    }
}
