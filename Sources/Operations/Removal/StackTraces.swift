import AgentAPI
import EngineTypes
import Escaping
import Estate
import Planning
import Platform
import Systems

/// The state of the hosts, as far as the removal of one stack depends on it.
struct StackTraces: Sendable {
    /// The full names of the stack's services.
    var services: [String] = []
    /// The IDs of the stack's services, if the estate has a console.
    var serviceIDs: [String] = []
    var tokens: [String] = []
    /// The names of the stack's copies.
    var copies: [String] = []
    /// The volumes of all stacks.
    var volumes = EstateVolumes(engine: nil, volumes: [], removed: [])
    /// The databases and users of all stacks.
    var databases: [DatabaseTrash.Entry] = []
    var trashes: [DatabaseTrash] = []
    /// Another stack that uses a volume or database as it is deployed, whatever its files say now.
    var otherUsers: [BackupItem: String] = [:]
    /// Whether a recent apply had the stack.
    var isInHistory = false
    /// The names of the other stacks that are known.
    var otherStacks: Set<String> = []

    /// Whether a name begins with that of a stack, and not with the longer name of another one.
    func isName(_ name: String, of stack: String) -> Bool {
        let isOfOther: Bool = otherStacks.contains { $0.count > stack.count && name.hasBytePrefix("\($0)_") }
        return name.hasBytePrefix("\(stack)_") && !isOfOther
    }

    func entry(of object: DatabaseTrash.Object) -> DatabaseTrash.Entry? { databases.first { $0.object == object } }

    func otherUser(of database: DatabaseTrash.Object) -> String? {
        otherUsers[BackupItem(database.engine == .mariadb ? .database : .postgres, database.name)]
    }

    func trash(of object: DatabaseTrash.Object) -> DatabaseTrash? { trashes.first { $0.engine == object.engine } }
}

extension Workflow {
    func traces(of stack: String, in estate: Estate, _ hosts: any HostAccess) async throws -> StackTraces {
        guard let manager = SwarmState.manager(among: hosts, seen: await SwarmState.read(hosts)) else {
            throw Failure(.unreachable, "no Swarm manager with a quorum can be reached", next: "trivet status")
        }
        var traces = StackTraces()
        traces.otherStacks = Set(estate.stacks.map(\.name)).subtracting([stack])
        for service in try await SwarmManager(manager, of: hosts).services() {
            guard let owner = service.spec.labels?[Labels.stack] else { continue }
            if owner == stack {
                traces.services.append(service.spec.name)
                if estate.consoleName != nil { traces.serviceIDs.append(service.id) }
            } else {
                traces.otherStacks.insert(owner)
                for volume in service.trivetVolumes { traces.otherUsers[BackupItem(.volume, volume)] = owner }
            }
        }
        let deployed: [StackUpdates] = try await hosts.ask(ImageUpdatesAPI.settings)
        for other in deployed where other.stack != stack {
            for item in other.items { traces.otherUsers[item] = other.stack }
        }
        let tokens: [DeployToken] = try await UpdateClient(context: context, hosts: hosts).tokens()
        traces.tokens = tokens.filter { $0.stack == stack }.map(\.name)
        traces.volumes = try await hosts.ask(VolumesAPI.estate)
        let status: EstateStatus = try await agents.certainStatus()
        let copies: [CopyStatus] = status.hosts.flatMap { $0.copies ?? [] }
        traces.copies = copies.filter { $0.stack == stack && $0.state != .ended }.map(\.name)
        // An engine that the file names may not have been applied yet.
        var engines: [DatabaseTrash.Engine] = []
        if estate.database != nil, status.database != nil { engines.append(.mariadb) }
        if estate.postgres != nil, status.postgres != nil { engines.append(.postgres) }
        for engine in engines {
            let opened = try await DatabaseTrash.open(engine, of: estate, hosts)
            traces.trashes.append(opened.trash)
            traces.databases += opened.entries
        }
        return traces
    }

    /// Throws if a host has not listed its volumes, because some might be overlooked.
    func requireAllVolumes(_ volumes: EstateVolumes) throws {
        guard let host = volumes.missing.keys.min() else { return }
        throw Failure(
            .unreachable,
            "the volumes cannot be listed",
            host: host,
            words: volumes.missing[host],
            next: "run the same command again when `trivet status` shows that all hosts are up"
        )
    }
}
