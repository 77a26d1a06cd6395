import AsyncHTTPClient
import EngineTypes
import FoundationEssentials
import Platform
import Systems

@testable import Agent

/// Serves the agent's own socket from the models, because the real `StatusReader` measures this machine.
extension AgentProcess {
    func respondOnOwnSocket(to request: SimulatedRequest) async throws -> HTTPClientResponse {
        guard let core else { throw CancellationError() }
        let body: Data
        switch request.path {
        case "/v1/estate": body = try StatusCoding.encoder().encode(await estateStatus(through: core))
        case "/v1/estate/containers": body = try StatusCoding.encoder().encode(estateContainers)
        case _ where request.path.hasSuffix("/last-lines"): body = Data(#"["syntax error"]"#.utf8)
        default:
            world.fail("The simulation has no model of the agent's \(request.path).")
            throw CancellationError()
        }
        return HTTPClientResponse(json: String(decoding: body, as: UTF8.self))
    }

    private func responds(_ other: SimulatedHost) -> Bool {
        other === host || (other.agent != nil && world.network.reachesAgent(on: other, from: host))
    }

    private func estateStatus(through core: AgentCore) async -> EstateStatus {
        let reading = try? await core.swarm.read(full: true)
        let hosts: [HostStatus] = world.hosts.map { status(of: $0, nodes: reading?.nodes ?? []) }
        var members: [String: HostDatabase] = [:]
        for status in hosts { members[status.name] = status.database }
        let database = await core.database.controller.status(members, routers: [:])
        return EstateStatus(
            estate: core.context.settings.estate,
            at: date,
            hosts: hosts,
            services: reading?.services ?? [],
            routes: [],
            database: database
        )
    }

    private func status(of other: SimulatedHost, nodes: [HostStatus.Node]) -> HostStatus {
        guard responds(other) else { return HostStatus(name: other.name, address: other.address, answered: false) }
        var status = HostStatus(
            name: other.name,
            address: other.address,
            answered: true,
            docker: other.runsEngines ? "26.1.5" : nil,
            swarm: HostStatus.Swarm(role: .manager, leader: other === world.swarm.leader, nodes: nodes)
        )
        status.memory = Amount(used: 1 << 30, total: 1 << 33)
        status.database = other.member.report
        status.updates = PackageUpdates(other.packages.listing)
        return status
    }

    private var estateContainers: EstateContainers {
        var all = EstateContainers(containers: [])
        for other in world.hosts where responds(other) {
            for container in other.docker.running {
                let status = ContainerStatus(
                    host: other.name,
                    stack: "",
                    service: container.task.service.name,
                    id: container.task.id,
                    name: container.task.id,
                    image: "",
                    state: .running,
                    health: .healthy
                )
                all.containers.append(status)
            }
        }
        return all
    }
}
