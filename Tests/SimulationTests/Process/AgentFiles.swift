import Estate
import FoundationEssentials
import Hosts
import Systems

@testable import Agent

/// The files of one agent process. Each process has its own directory, so that the clean-up of a killed agent's
/// cancelled tasks cannot change what the next agent finds.
struct AgentFiles {
    /// The state that outlives an agent.
    struct Saved {
        var heldVolumes: [UInt8]?
        var databaseFounders: [UInt8]?
        var hasStaleLocks = false
        var routersConfirm = false
    }

    private(set) var paths = AgentPaths()

    init(for host: SimulatedHost, restoring saved: Saved) throws {
        let world = host.world
        let directory = "\(world.directory)/\(world.newID())"
        paths.journal = ":memory:"
        paths.docker = "docker"
        paths.router = "router"
        paths.socket = "agent"
        paths.updates = "\(directory)/updates.since"
        paths.heartbeats = "\(directory)/heartbeats.json"
        paths.maintenance = "\(directory)/maintenance.json"
        paths.table = "\(directory)/routes.json"
        paths.volumeConfig = "\(directory)/volumes.json"
        paths.volumesHeld = "\(directory)/held.json"
        paths.volumeSizes = "\(directory)/sizes.json"
        paths.staleLocks = "\(directory)/stale-locks"
        paths.databaseConfig = "\(directory)/database.json"
        paths.databaseFounders = "\(directory)/founders.json"
        paths.databaseConfirmed = "\(directory)/confirmed"

        let members = world.hosts.map { DatabaseCluster.Member(host: $0.name, address: $0.address) }
        let cluster = DatabaseCluster(engine: .galera, members: members)
        try write(Array(JSONEncoder().encode(cluster)), to: paths.databaseConfig)
        paths.postgresConfig = "\(directory)/postgres.json"
        let postgres = PostgresCluster(
            members: world.hosts.map { PostgresCluster.Member(host: $0.name, address: $0.address) }
        )
        try write(Array(JSONEncoder().encode(postgres)), to: paths.postgresConfig)
        try write(Array(VolumeConfig(engine: world.storage).text.utf8), to: paths.volumeConfig)
        paths.stackSettings = "\(directory)/updates"
        paths.releaseKey = "\(directory)/updates/key"
        if world.shop != nil {
            try write(Array("key".utf8), to: paths.releaseKey)
            let settings = #"{"stack":"shop","policy":"off","rule":{"tags":{},"trial":15},"units":[],"databases":[]}"#
            try write(Array(settings.utf8), to: "\(paths.stackSettings)/shop.json")
        }
        if let held = saved.heldVolumes { try write(held, to: paths.volumesHeld) }
        if let founders = saved.databaseFounders { try write(founders, to: paths.databaseFounders) }
        if saved.routersConfirm { try write([], to: paths.databaseConfirmed) }
        if saved.hasStaleLocks { try write([], to: paths.staleLocks) }
    }

    var saved: Saved {
        Saved(
            heldVolumes: HostFile.read(paths.volumesHeld),
            databaseFounders: HostFile.read(paths.databaseFounders),
            hasStaleLocks: HostFile.exists(paths.staleLocks),
            routersConfirm: HostFile.exists(paths.databaseConfirmed)
        )
    }

    private func write(_ content: [UInt8], to path: String) throws {
        try HostFile.write(path, content, owner: nil, group: nil)
    }
}
