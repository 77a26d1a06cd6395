package import Estate
package import FoundationEssentials

/// The location, size and users of one volume.
package struct VolumeStatus: Sendable, Equatable, Codable {
    /// A running or stopped container that refers to the volume.
    package struct User: Sendable, Equatable, Codable {
        package var host: String
        package var container: String
        package var isRunning: Bool

        package init(host: String, container: String, isRunning: Bool) {
            self.host = host
            self.container = container
            self.isRunning = isRunning
        }
    }

    package var name: String
    /// The host that stores the volume with the `directory` engine, or nil on CephFS, which all hosts share.
    package var host: String?
    /// The hosts that have the volume mounted. An exclusive volume has at most one.
    package var holders: [String]
    package var users: [User]
    /// The size in bytes, or nil if it has not been measured yet.
    package var size: Int?
    /// The growth in bytes per day, or nil if there is not enough history.
    package var growth: Int?
    package var quota: Int?
    /// Whether the quota is enforced. A plain directory can grow until the disk is full.
    package var enforced = true
    package var exclusive = true
    package var snapshots: SnapshotSchedule?
    /// A description of the volume's problem, if it has one.
    package var problem: String?

    package init(name: String, host: String? = nil, holders: [String] = [], users: [User] = [], problem: String? = nil)
    {
        self.name = name
        self.host = host
        self.holders = holders
        self.users = users
        self.problem = problem
    }
}

/// A volume in the trash.
package struct RemovedVolume: Sendable, Equatable, Codable {
    package var name: String
    /// The host that stores the volume with the `directory` engine, or nil on CephFS.
    package var host: String?
    package var removed: Date
    /// When the volume will be deleted permanently.
    package var purged: Date

    package var seconds: Int { Int(removed.timeIntervalSince1970) }
}

extension RemovedVolume {
    package init(_ trash: TrashName, host: String?, keepDays: Int) {
        self.init(
            name: trash.name,
            host: host,
            removed: Date(timeIntervalSince1970: Double(trash.seconds)),
            purged: Date(timeIntervalSince1970: Double(trash.seconds + keepDays * 86400))
        )
    }
}

/// The volumes as reported by one host's agent.
package struct HostVolumes: Sendable, Equatable, Codable {
    package var host: String
    /// The host's storage engine, or nil before the first `trivet apply`.
    package var engine: StorageEngine?
    package var volumes: [VolumeStatus]
    package var removed: [RemovedVolume]
    /// The error that prevented listing the host's volumes or containers.
    package var problem: String?

    package init(
        host: String,
        engine: StorageEngine?,
        volumes: [VolumeStatus] = [],
        removed: [RemovedVolume] = [],
        problem: String? = nil
    ) {
        self.host = host
        self.engine = engine
        self.volumes = volumes
        self.removed = removed
        self.problem = problem
    }
}

/// The volumes of all hosts, and the hosts that could not report theirs.
package struct EstateVolumes: Sendable, Equatable, Codable {
    package var engine: StorageEngine?
    package var volumes: [VolumeStatus]
    package var removed: [RemovedVolume]
    /// The error for each host whose agent or file system did not respond, by host name.
    package var missing: [String: String]

    package init(
        engine: StorageEngine?,
        volumes: [VolumeStatus],
        removed: [RemovedVolume],
        missing: [String: String] = [:]
    ) {
        self.engine = engine
        self.volumes = volumes
        self.removed = removed
        self.missing = missing
    }

    /// Merges the hosts' reports. On CephFS all hosts list the same volumes, each with its own containers. With plain
    /// directories each host lists its own volumes.
    package init(merging hosts: [HostVolumes], missing: [String: String] = [:]) {
        self.init(engine: hosts.first { $0.engine != nil }?.engine, volumes: [], removed: [], missing: missing)
        for host in hosts {
            if let problem = host.problem { self.missing[host.host] = problem }
            for volume in host.volumes { add(volume) }
            for one in host.removed where !removed.contains(one) { removed.append(one) }
        }
        volumes.sort { ($0.name, $0.host ?? "") < ($1.name, $1.host ?? "") }
        removed.sort { ($0.name, $0.removed, $0.host ?? "") < ($1.name, $1.removed, $1.host ?? "") }
    }

    private mutating func add(_ volume: VolumeStatus) {
        guard let index = volumes.firstIndex(where: { $0.name == volume.name && $0.host == volume.host }) else {
            return volumes.append(volume)
        }
        volumes[index].holders = Set(volumes[index].holders + volume.holders).sorted()
        volumes[index].users += volume.users
        volumes[index].size = volumes[index].size ?? volume.size
        volumes[index].growth = volumes[index].growth ?? volume.growth
        volumes[index].quota = volumes[index].quota ?? volume.quota
        volumes[index].problem = volumes[index].problem ?? volume.problem
    }
}

/// The volumes that a host holds, as its agent reports them to other agents.
package struct HostHolds: Sendable, Equatable, Codable {
    package var host: String
    /// Whether the agent has checked its list of volumes in use against Docker's containers. Until then, any volume may
    /// be in use.
    package var isSure: Bool
    package var held: [String]

    package init(host: String, isSure: Bool, held: [String]) {
        self.host = host
        self.isSure = isSure
        self.held = held
    }

    /// Whether the host holds the volume, or cannot rule that out yet.
    package func mayHold(_ volume: String) -> Bool { !isSure || held.contains(volume) }
}
