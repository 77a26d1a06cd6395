import Engines
import Hosts
import Planning
import Platform
import Systems
import Timeouts

/// Reads the state of the local Docker daemon and the Swarm for the host's status.
struct DockerReader: Sendable {
    let docker: Docker.Client
    let settings: AgentSettings
    /// The timeout for Docker requests, in seconds. It is shorter than the peers' timeout for the whole status, so that
    /// a hanging Docker does not make the host appear dead.
    var timeoutSeconds = 1.4
    /// The timeout in seconds for the version request, which works even during a leader election.
    var versionTimeout = 1.4
    /// Docker starts processes to find its version, which is needed only if `docker info` does not respond.
    private static let versionDelay = Duration.milliseconds(200)
    /// The timeout in seconds for the node list, which hangs while the Swarm has no leader.
    var nodeListTimeout = 1.4

    func write(to status: inout HostStatus, by tableController: RoutingTableController? = nil) async {
        async let containers = within(timeoutSeconds, "Docker did not list its containers in time") {
            if let tableController { try await tableController.containers() } else { try await docker.containers() }
        }
        async let nodes = within(nodeListTimeout, "the Swarm managers do not respond; they may be electing a leader") {
            try await docker.nodes()
        }
        async let version = within(versionTimeout, "") {
            try await TaskClock.sleep(for: Self.versionDelay)
            return try await docker.version()
        }
        switch await within(timeoutSeconds, HostStatus.dockerIsSilent, { try await docker.info() }) {
        case .success(let info):
            status.docker = info.serverVersion
            // Count the running containers from the list, because the count in `docker info` is wrong after a power
            // cut.
            let running: [Docker.Container]? = try? await containers.get().filter { $0.state == .running }
            status.containersRunning = running?.count ?? info.containersRunning
            status.taskMemory = running.map { taskMemory(of: $0) }
            status.swarm = swarm(info, await nodes)
        case .failure(let error):
            // Use the version request to check that Docker is alive, because `docker info` hangs during a leader
            // election.
            guard let version = try? await version.get() else {
                return status.problem = "\(error)"
            }
            status.docker = version.version
            status.containersRunning = (try? await containers.get())?.filter { $0.state == .running }.count
            status.swarm = HostStatus.Swarm(role: .manager, reachable: false, problem: "it may be electing a leader")
            status.swarm?.isSlow = true
        }
    }

    /// Adds up the memory of those containers that Swarm would start elsewhere.
    private func taskMemory(of running: [Docker.Container]) -> Int {
        let tasks: [ContainerStatus] = running.map { $0.status(host: settings.host) }.filter { !$0.service.isEmpty }
        let sizes: [Int] = tasks.compactMap { ContainerUsage(of: $0.id)?.memory }
        return sizes.reduce(0, +)
    }

    private func within<Value: Sendable>(
        _ seconds: Double,
        _ complaint: String,
        _ question: @escaping @Sendable () async throws -> Value
    ) async -> Result<Value, any Error> {
        await Result.of {
            try await withDeadline(seconds: seconds, question) { Failure(.timeout, complaint) }
        }
    }

    private func swarm(_ info: Docker.Info, _ nodes: Result<[Docker.Node], any Error>) -> HostStatus.Swarm {
        guard let swarm = info.swarm, swarm.state == .active else {
            return HostStatus.Swarm(role: .outside, reachable: false, problem: info.swarm?.error)
        }
        guard swarm.isManager == true else { return HostStatus.Swarm(role: .worker) }
        switch nodes {
        case .success(let known):
            let nodes = known.map { $0.status(settings) }.sorted { $0.name < $1.name }
            let own = nodes.first { $0.id == swarm.nodeID }
            return HostStatus.Swarm(
                role: .manager,
                leader: own?.leader ?? false,
                reachable: own?.reachable ?? true,
                nodes: nodes
            )
        case .failure(let error):
            var swarm = HostStatus.Swarm(role: .manager, reachable: false, problem: "\(error)")
            swarm.isSlow = (error as? Failure)?.kind == .timeout ? true : nil
            return swarm
        }
    }
}
