import EngineTypes
import Engines
import Hosts
import Logging
import Systems

/// Hands the lead of the Swarm to another manager before this host's Docker stops.
package enum LeadHandover {
    package static func run() async {
        let docker = Docker.Client(deadline: .seconds(3))
        let info = await Logger.agent.attempt("asking Docker for its node") { try await docker.info() }
        guard let own = info?.swarm?.nodeID else { return }
        func nodesWhileLeading() async -> [Docker.Node]? {
            let nodes = await Logger.agent.attempt("asking Docker who leads") { try await docker.nodes() }
            return nodes?.contains { $0.id == own && $0.manager?.leader == true } == true ? nodes : nil
        }
        for successor in SwarmLead.successors(among: await nodesWhileLeading() ?? []) {
            await Logger.agent.attempt("handing the lead to \(successor)") {
                let lead = SwarmLead(manager: successor) { try await Shell.run($0) }
                try await lead.callElection(raftID: lead.identify())
                try await Task.sleep(for: .milliseconds(500))
            }
            if await nodesWhileLeading() == nil { return }
        }
    }
}
