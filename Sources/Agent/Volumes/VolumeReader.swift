import AgentAPI
import Engines
import Escaping
import Estate
import FoundationEssentials
import Hosts
import Planning
import Systems

/// Reads the state of the volumes on this host and, through its peers, in the whole estate.
struct VolumeReader: Sendable {
    /// This host's containers, including stopped ones, keyed by the volume that they use.
    typealias Users = [String: [VolumeStatus.User]]

    let host: String
    let files: VolumeFiles
    let controller: VolumeController
    let meter: VolumeMeter
    let docker: Docker.Client
    let peers: Peers
    /// The timeout for each local query of a report, in seconds. Peers wait a little longer for the response.
    var timeoutSeconds = 1.2

    /// Returns the host that stores the volumes, or nil with CephFS, where all hosts share them.
    func place(_ config: VolumeConfig) -> String? { config.engine == .directory ? host : nil }

    /// Returns this host's containers for a decision about a volume. It waits longer for Docker than a report does.
    func users() async throws -> Users { try await users(within: max(10, timeoutSeconds)) }

    func users(within seconds: Double) async throws -> Users {
        try await withDeadline(seconds: seconds) {
            try await docker.containers()
        } onExpiry: {
            Planning.Failure(.timeout, "Docker does not respond")
        }.reduce(into: [:]) { users, container in
            let name = (container.names?.first ?? container.id).trimmingBytePrefix("/")
            let user = VolumeStatus.User(host: host, container: name, isRunning: container.isAlive)
            for volume in container.trivetVolumes { users[volume, default: []].append(user) }
        }
    }

    func own() async -> HostVolumes {
        guard let config = try? files.config() else { return HostVolumes(host: host, engine: nil) }
        async let measures = meter.recent()
        async let names = Result.of { try await files.list(within: timeoutSeconds) }
        async let trash = Result.of { try await files.trash(within: timeoutSeconds) }
        async let users = Result.of { try await self.users(within: timeoutSeconds) }
        let sizes = await measures
        let listed = await names
        let asked = await users
        let holds = await controller.holds()
        let all = (try? asked.get()) ?? [:]
        var volumes: [VolumeStatus] = []
        for name in Set((try? listed.get()) ?? Array(sizes.keys)).union(holds.held).sorted() {
            var status = status(of: name, sizes[name], config)
            status.holders = holds.held.contains(name) ? [host] : []
            status.users = all[name] ?? []
            status.problem = await controller.trouble(of: name)
            volumes.append(status)
        }
        return HostVolumes(
            host: host,
            engine: config.engine,
            volumes: volumes,
            removed: ((try? await trash.get()) ?? []).map {
                RemovedVolume($0, host: place(config), keepDays: config.keepRemovedDays)
            },
            problem: listed.problem ?? asked.problem
        )
    }

    private func status(of name: String, _ reading: VolumeMeter.Reading?, _ config: VolumeConfig) -> VolumeStatus {
        let entry = config.volumes[name]
        let isCeph = config.engine == .ceph
        var status = VolumeStatus(name: name, host: place(config))
        status.size = reading?.measure.size
        status.growth = reading?.growth
        status.quota = isCeph ? reading?.measure.quota : entry?.quota
        status.enforced = isCeph
        status.exclusive = config.isExclusive(name)
        status.snapshots = entry?.snapshots
        return status
    }

    func estate() async -> EstateVolumes {
        async let own = own()
        let others = await peers.ask(VolumesAPI.host)
        var missing: [String: String] = [:]
        for reply in others { missing[reply.peer.name] = reply.problem }
        let hosts: [HostVolumes] = await [own] + others.compactMap(\.value)
        return EstateVolumes(merging: hosts, missing: missing)
    }
}

extension Peers.Reply {
    /// Returns what the peer reported about its use of a volume, and throws if it reported nothing.
    func evidence(about volume: String) throws -> Value {
        switch answer {
        case .success(let value): return value
        case .failure(let failure): throw Planning.Failure.unknownUse(of: volume, on: peer.name, why: "\(failure)")
        }
    }
}

extension Planning.Failure {
    static func unknownUse(of volume: String, on host: String, why: String) -> Planning.Failure {
        Planning.Failure(
            .refused,
            "cannot determine whether \(host) uses the volume \(volume)",
            words: why,
            next: "run `trivet status` to check that host"
        )
    }
}

extension Docker.Container {
    /// Whether the container is running, paused or about to restart.
    var isAlive: Bool { [.running, .paused, .restarting].contains(state) }

    var trivetVolumes: Set<String> {
        Set((mounts ?? []).filter { $0.type == "volume" && $0.driver == VolumeDriver.name }.compactMap(\.name))
    }
}
