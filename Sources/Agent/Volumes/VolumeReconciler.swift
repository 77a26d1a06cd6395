import Engines
import Logging
import Systems

/// Periodically reconciles the held volumes with Docker's containers, and ensures that Docker has loaded the driver.
struct VolumeReconciler: CancellableService {
    let docker: Docker.Client
    let controller: VolumeController
    let logger: Logger
    var mounted: @Sendable () -> Set<String> = { MountTable.mountedVolumes() }
    var dockerStarted: @Sendable () -> Duration? = { DockerProcess.running?.started }
    var isMaking: @Sendable () -> Bool = { ContainerFolders().isMaking }
    var pause: @Sendable () async throws -> Void = { try await SharedTimer.wait(.seconds(10)) }

    struct Memory {
        /// The start time of the Docker daemon that is known to have loaded the volume driver.
        var loadedSince: Duration?
    }

    func work() async {
        var memory = Memory()
        var lastProblem: String?
        while !Task.isCancelled {
            do {
                try await pass(&memory)
                lastProblem = nil
            } catch {
                if !Task.isCancelled, lastProblem != "\(error)" {
                    logger.warning("cannot reconcile volumes with containers", metadata: ["problem": "\(error)"])
                }
                lastProblem = "\(error)"
            }
            guard (try? await pause()) != nil else { return }
        }
    }

    func pass(_ memory: inout Memory) async throws {
        // Release the volumes held before the last reboot first, because Docker may never respond.
        try await controller.settle()
        let started = dockerStarted()
        if started == nil || started != memory.loadedSince { memory.loadedSince = try await load() ? started : nil }
        // Check for containers being created before listing containers, so that one that finishes in between is not
        // missed.
        let isMaking = isMaking()
        let containers = try await docker.containers()
        let uses = containers.filter(\.isAlive).reduce(into: [String: Set<String>]()) { uses, container in
            for volume in container.trivetVolumes { uses[volume, default: []].insert(container.id) }
        }
        let isAsked = await controller.holds().held.contains { uses[$0] == nil }
        // Scan the mounts of all processes only if a held volume has no container.
        let look = HeldVolumes.UsageObservation(
            uses: uses,
            mounted: isAsked ? mounted() : [],
            dockerStarted: started,
            named: containers.reduce(into: []) { $0.formUnion($1.trivetVolumes) },
            isMaking: isMaking
        )
        try await controller.reconcile(with: look)
    }

    /// Makes Docker load the volume driver, without which Swarm schedules no tasks with volumes on this host. This is
    /// also attempted when Docker starts, but the agent may have been down then.
    ///
    /// - Returns: whether the driver was already loaded. It stays loaded until Docker exits.
    private func load() async throws -> Bool {
        guard try await docker.info().plugins?.volume?.contains(VolumeDriver.name) == false else { return true }
        _ = try await docker.volumes()
        return false
    }
}
