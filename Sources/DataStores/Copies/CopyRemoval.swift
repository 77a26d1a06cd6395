package import Engines
import Escaping
import Estate
import Hosts
import Planning
package import Systems
import Timeouts

/// Removes everything that a copy has created on its host and in the Swarm. It can be repeated.
package struct CopyRemoval: Sendable {
    let paths: CopyPaths
    let docker: Docker.Client

    package init(_ paths: CopyPaths, docker: Docker.Client) {
        self.paths = paths
        self.docker = docker
    }

    /// The directory goes last, because it marks an unfinished removal.
    package func run() async throws {
        guard HostFile.exists(paths.directory) else { return }
        let inSwarm = await Result.of { try await removeServices() }
        for name in try FileSystem.names(in: paths.files) {
            // Most are overlays, and `umount` fails for the others.
            _ = try await Shell.run(Command("umount", ["--lazy", "--no-canonicalize", "\(paths.files)/\(name)"]))
        }
        let contents: [String] = try FileSystem.names(in: paths.directory).map { "\(paths.directory)/\($0)" }
        try await remove([paths.changes] + contents)
        try inSwarm.get()
        try await remove([paths.directory])
    }

    private func remove(_ places: [String]) async throws {
        let command = Command("rm", ["-rf", "--one-file-system", "--"] + places, timeout: 600).whileProgressing
        try await Shell.check(command, what: "removing the files of \(paths.name) failed")
    }

    private func removeServices() async throws {
        let filter: Docker.Filters = ["label": [Labels.copyOf, "\(Labels.oneOff)=\(paths.name)"]]
        for service in try await docker.services(filters: filter) { try await docker.remove(service: service.id) }
        let network: String = StackCopy.network(of: paths.name)
        try await Stopwatch().poll(within: .seconds(60), every: .milliseconds(250)) { () -> PollResult<Void> in
            guard try await docker.containers(filters: filter).isEmpty else { return .waiting("its containers") }
            guard try await docker.swarmNetworks()[network] != nil else { return .done(()) }
            // Docker refuses until the network's tasks are gone.
            try? await docker.remove(network: network)
            return .waiting("its network")
        } late: { left in
            throw Failure(.timeout, "Docker has not removed \(left) of \(paths.name)", next: "trivet status")
        }
        // A start that has failed early has made no image.
        try? await docker.remove(image: CopyServices.gatewayImage(of: paths.name))
    }
}
