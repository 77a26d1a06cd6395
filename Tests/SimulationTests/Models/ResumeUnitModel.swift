import Estate
import Systems

/// The systemd unit that resumes paused nodes without an agent.
final class ResumeUnitModel {
    private unowned let host: SimulatedHost
    private var due: Duration?

    init(_ host: SimulatedHost) { self.host = host }

    func restart() { due = host.world.now + NodePause.limit }

    func step() {
        let swarm = host.world.swarm
        guard let due, due <= host.world.now, swarm.serves(host) else { return }
        self.due = nil
        for node in swarm.nodes where node.labels[Labels.routesFirst] != nil {
            if node.availability == .pause { swarm.setAvailability(.active, of: node) }
            swarm.setLabels(node.labels.filter { $0.key != Labels.routesFirst }, of: node)
        }
    }
}
