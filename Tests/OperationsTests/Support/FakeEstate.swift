import Engines
import Escaping
import Estate
import FoundationEssentials
import Planning
import Platform
import Synchronization
import Systems
import TestSupport

@testable import Operations

/// An estate in miniature: its hosts, Docker and agents do what they are asked, and fail where a test says.
final class FakeEstate: HostAccess {
    struct Service {
        var replicas = 1
        var volume: String?
        var moreVolumes: [String] = []
        /// No host can run its tasks.
        var isStuck = false
        var refusesUpdates = false
        /// Restarts and moves make new tasks.
        var generation = 1
        var labels: [String: String] = [:]
    }
    struct Job {
        var job: BackupJob
        var began: Double
        /// So many looks see it run.
        var looks = 1
        var status = 0
    }
    enum Trouble {
        case answerIsLost, requestIsLost
        /// Before the request is heard.
        case death(String)
        /// The operator's command dies before the request is heard.
        case crash
    }
    struct State {
        var down: Set<String> = []
        var drained: Set<String> = []
        var notes: [String: String] = [:]
        var boots: [String: Int] = [:]
        /// Hosts with packages to upgrade, and those that are to be rebooted after it.
        var behind: Set<String> = []
        var outdated: Set<String> = []
        /// Tasks that Swarm still lists on hosts that are down.
        var ghosts: [String: [String]] = [:]
        var services: [String: Service] = [:]
        var volumes: Set<String> = []
        /// `databaseCopy` takes the place of `forum`, which becomes `databaseAside`.
        var databases: Set<String> = []
        /// The volumes and databases whose content comes from a backup.
        var restored: Set<String> = []
        /// Whether ``databases`` are PostgreSQL's.
        var hasPostgres = false
        var past = VolumePast()
        /// The snapshot from which each volume was copied.
        var copiedSnapshots: [String: String] = [:]
        /// The tokens of MariaDB's loads whose SQL is stored on a host.
        var stagedLoads: Set<String> = []
        /// The record of the last restore of a stack, by host.
        var lastRestores: [String: String] = [:]
        /// So often a volume cannot be replaced yet.
        var usedFor = 0
        /// Hosts whose agent times out. Each request for the volume list uses up one entry, and reports that timeout.
        var lateAgents: [String] = []
        /// The next replacement of this volume crashes between its two renames.
        var crashesWhileRenaming: String?
        /// No request is heard any more, as if the operator's command had been killed.
        var hasCrashed = false
        var jobs: [String: Job] = [:]
        var offers: [BackupItem] = []
        /// Each happens once, at the first request that contains the text.
        var troubles: [(text: String, trouble: Trouble)] = []
        /// A trouble for the request with this position among all that are heard.
        var numberedTroubles: [Int: Trouble] = [:]
        var heard: [String] = []
        var databaseCopy = "forum_copy"
        var databaseAside = "forum_old"
        /// The reason why MariaDB would refuse to swap the tables.
        var swapObstacle = ""
        /// The command that holds the estate's lock.
        var lock: String?
        /// Data was exchanged while a service had tasks, or without the lock.
        var wasExchangedUnsafely = false
        var updates: [UpdateStatus] = []
        var snapshots: [String] = []
        var backups: [Restic.Snapshot] = []
        var backupSettings: BackupSettings?
        /// The volumes that no container gets, because a copy into them is under way.
        var reserved: Set<String> = []
    }

    /// The hosts that were up when the last connections were opened.
    var reachable: [String] { connected.withLock { $0 } }
    let failures: [Failure] = []
    var roster: Docker.Roster { SwarmSample.roster(of: hosts) }
    private let hosts: [String]
    private let connected: Mutex<[String]>
    private let state: Mutex<State>
    private let told = Mutex<[String]>([])

    init(_ hosts: [String] = ["a", "b", "c"], _ set: (inout State) -> Void = { _ in }) {
        self.hosts = hosts
        connected = Mutex(hosts)
        var first = State()
        set(&first)
        state = Mutex(first)
    }

    var now: State { state.withLock { $0 } }
    /// What the operator was told.
    var said: [String] { told.withLock { $0 } }
    func say(_ line: String) { told.withLock { $0.append(line) } }
    func change(_ change: (inout State) -> Void) { state.withLock { change(&$0) } }

    func connect() {
        let down = now.down
        connected.withLock { $0 = hosts.filter { !down.contains($0) } }
    }

    func facts(of host: String) -> Facts? { nil }
    func observe(_ resources: [Resource], on host: String) async throws -> [Observation] { [] }
    func apply(
        _ resource: Resource,
        _ change: Change,
        system: SystemName,
        on host: String,
        report: @escaping Reporter
    ) async throws {}

    func run(_ command: Command, on host: String) async throws -> CommandResult {
        try hear("\(command) \(command.input ?? "")", on: host) { state in
            switch command.executable {
            case "cat" where command == HostReboot.boot:
                CommandResult(status: 0, output: "boot\(state.boots[host] ?? 1)")
            case _ where command.arguments.contains("trivet-restores"): state.lastRestore(command, on: host)
            case "systemctl" where command == HostReboot.reboot: state.reboot(host)
            case _ where state.hasPostgres && "\(command)".contains("psql"): try state.psql(command)
            case _ where command.input?.contains("RENAME TABLE") == true: state.exchangeTables(command.input ?? "")
            case _ where command.input?.contains("AS table_counts") == true:
                CommandResult(status: 0, output: #"["1", "1"]"#)
            case _ where command.input?.contains("SELECT why") == true:
                CommandResult(status: 0, output: state.swapObstacle)
            case _ where command.input?.contains("SELECT EXISTS") == true:
                CommandResult(status: 0, output: state.hasTables(askedBy: command.input ?? "") ? "1\n" : "0\n")
            case _ where command.input?.hasPrefix("SELECT DISTINCT table_schema") == true:
                CommandResult(status: 0, output: state.databases.joined(separator: "\n"))
            case _ where "\(command)".contains("\nlook'"):
                CommandResult(
                    status: 0,
                    output: (state.behind.contains(host) ? "Inst runc [1] (2 Debian)\n" : "")
                        + (state.outdated.contains(host) ? "Outdated kernel\n" : "")
                )
            case _ where "\(command)".contains("\ninstall'"): state.upgrade(host)
            case "trivet-copy": state.copySnapshot(command.arguments[0], to: command.arguments[1])
            case _ where command == BackupCommands.listSnapshots():
                CommandResult(
                    status: 0,
                    output: String(decoding: try StatusCoding.encoder().encode(state.backups), as: UTF8.self)
                )
            case "docker": docker(command, host, &state)
            default: Self.respondWithoutEffect(to: command)
            }
        }
    }

    func agent(_ request: AgentRequest, on host: String, within seconds: Double) async throws -> String {
        try hear("\(request.method) \(request.path)", on: host) { state in
            guard request.receiver != .docker else { return dockerResponse(to: request.path, on: host, state) }
            let body = Data((request.body ?? "").utf8)
            func text(_ value: some Encodable) throws -> String {
                String(decoding: try StatusCoding.encoder().encode(value), as: UTF8.self)
            }
            switch request.path {
            case "/v1/estate", "/v1/estate?only=mariadb", "/v1/estate?only=postgres": return try text(status(state))
            case "/v1/estate/volumes":
                let volumes = state.volumes.sorted().map { VolumeStatus(name: $0) }
                let missing = state.lateAgents.popLast().map { [$0: "its agent did not respond"] } ?? [:]
                return try text(EstateVolumes(engine: .ceph, volumes: volumes, removed: [], missing: missing))
            case "/v1/volumes/replace":
                return try text(state.replace(try StatusCoding.decoder().decode(VolumeRequest.self, from: body)))
            case "/v1/backups?dumps=true": return try text(HostBackups(host: host, records: state.records(of: host)))
            case "/v1/backups/start":
                return try text(state.start(try StatusCoding.decoder().decode(BackupJob.self, from: body), on: host))
            case "/v1/estate/backups?dumps=true":
                let hosts = reachable.map {
                    HostBackups(
                        host: $0,
                        offers: state.offers,
                        records: state.records(of: $0),
                        changes: Date(timeIntervalSince1970: 0)
                    )
                }
                return try text(EstateBackups(hosts: hosts, settings: state.backupSettings))
            case "/v1/status":
                var status = HostStatus(name: host, address: "", answered: true)
                status.swarm = .init(role: .manager, leader: host == hosts.first { !state.down.contains($0) })
                return try text(status)
            case "/v1/stacks/releases": return try text(ReleaseTerms(number: 1))
            case "/v1/stacks/releases/deployed": return ""
            case "/v1/stacks/releases/latest": return "[]"
            case "/v1/volumes/past": return try text(state.past)
            case "/v1/updates": return try text(state.updates)
            case "/v1/updates/orders":
                state.updates[0].last?.isUndone = true
                return try text(state.updates)
            case "/v1/volumes/fill", "/v1/volumes/filled":
                let fill: VolumeRequest = try AgentBody.decode(body)
                state.reserved = request.path == "/v1/volumes/fill" ? [fill.volume] : []
                return try text(VolumeReply(path: "/srv/\(fill.volume)"))
            case _ where request.path.hasPrefix("/v1/volumes/snapshots?"):
                return try text(VolumeReply(snapshots: state.snapshots))
            default: return Self.respondWithoutEffect(to: request)
            }
        }
    }

    private func hear<Answer>(_ request: String, on host: String, _ body: (inout State) throws -> Answer) throws
        -> Answer
    {
        let lost = Failure(.unreachable, "the connection to the host was lost", host: host)
        return try state.withLock { state in
            let index = state.troubles.firstIndex { request.contains($0.text) }
            let trouble =
                state.down.contains(host)
                ? nil
                : index.map { state.troubles.remove(at: $0).trouble }
                    ?? state.numberedTroubles.removeValue(forKey: state.heard.count)
            if case .death(let dead) = trouble {
                state.ghosts[dead] = tasks(state).filter { $0.host == dead }.map(\.name)
                state.down.insert(dead)
            }
            if case .crash = trouble { state.hasCrashed = true }
            guard !state.down.contains(host), !state.hasCrashed else { throw lost }
            if case .requestIsLost = trouble { throw lost }
            state.heard.append("\(host) \(request)")
            let answer = try body(&state)
            if case .answerIsLost = trouble { throw lost }
            if state.hasCrashed { throw lost }
            return answer
        }
    }
}

/// The Swarm.
extension FakeEstate {
    private struct Task {
        var id: String
        var name: String
        var host: String
        var isRunning = true

        var row: String {
            SwarmSample.task(
                id,
                isRunning ? "running" : "pending",
                name: name,
                host: host,
                error: isRunning ? "" : "no suitable node"
            )
        }
    }

    private func tasks(_ state: State) -> [Task] {
        let able = reachable.filter { !state.down.contains($0) && !state.drained.contains($0) }
        return state.services.sorted { $0.key < $1.key }.flatMap { name, service in
            (0..<service.replicas).map { index in
                let isRunning = !service.isStuck && !able.isEmpty
                let host = isRunning ? able[index % able.count] : ""
                let id = "\(name)\(index)\(host)\(service.generation)"
                return Task(id: id, name: "\(name).\(index + 1)", host: host, isRunning: isRunning)
            }
        }
    }

    private func swarm(_ state: State) -> SwarmSample {
        let ghosts = state.ghosts.flatMap { host, names in
            names.map { SwarmSample.task("ghost", "running", name: $0, host: host, desired: "shutdown") }
        }
        return SwarmSample(
            services: state.services.map { name, service in
                let count = tasks(state).count { $0.name.hasPrefix("\(name).") && $0.isRunning }
                return SwarmSample.service(
                    name,
                    replicas: service.replicas,
                    running: count,
                    volume: service.volume,
                    moreVolumes: service.moreVolumes,
                    labels: service.labels
                )
            },
            tasks: tasks(state).map(\.row) + ghosts,
            // Swarm keeps listing a host that is down.
            nodes: state.down.union(reachable).sorted().map {
                SwarmSample.node(
                    $0,
                    isLeader: $0 == reachable.first { !state.down.contains($0) },
                    isDown: state.down.contains($0),
                    isDrained: state.drained.contains($0),
                    note: state.notes["id-\($0)"]
                )
            }
        )
    }

    private func dockerResponse(to path: String, on host: String, _ state: State) -> String {
        guard path == "/info" else { return swarm(state).answer(path) }
        return #"{"Swarm":{"NodeID":"id-\#(host)","LocalNodeState":"active","ControlAvailable":true}}"#
    }

    private func docker(_ command: Command, _ host: String, _ state: inout State) -> CommandResult {
        let words = command.arguments
        let last = words.last ?? ""
        let output: [String]
        switch words.prefix(2) {
        case ["node", "update"]:
            let host = String(last.dropFirst(3))
            if words.contains("drain") { state.drained.insert(host) }
            if words.contains("active") { state.drained.remove(host) }
            if let note = words.first(where: { $0.hasPrefix("\(HostReboot.label)=") }) {
                state.notes[last] = String(note.dropFirst(HostReboot.label.count + 1))
            }
            if words.contains("--label-rm") { state.notes[last] = nil }
            output = [last]
        case ["service", "update"] where state.services[last]?.refusesUpdates == true:
            return CommandResult(status: 1, errors: "the spec is invalid")
        case ["service", "update"]:
            if let flag = words.firstIndex(of: "--replicas") {
                state.services[last]?.replicas = Int(words[flag + 1]) ?? 0
            }
            for (option, value) in zip(words, words.dropFirst()) where option.hasPrefix("--label-") {
                state.services[last]?.labels[value.bytes(before: "=")] = value.bytes(after: "=")
            }
            state.services[last]?.generation += 1
            output = []
        default: return Self.respondWithoutEffect(to: command)
        }
        return CommandResult(status: 0, output: output.joined(separator: "\n"))
    }

    private func status(_ state: State) -> EstateStatus {
        let hosts = reachable.map { host in
            HostStatus(name: host, address: "", answered: !state.down.contains(host), docker: "27")
        }
        var status = EstateStatus(estate: "tern", at: Date(), hosts: hosts, services: [], routes: [])
        status.postgres = state.postgresStatus
        guard !state.databases.isEmpty else { return status }
        let synced = HostDatabase(unit: .running, live: .init(isPrimary: true, position: .init("cluster", 1)))
        status.database = DatabaseStatus(DatabaseCluster(engine: .galera, members: []), hosts: [:])
        status.database?.members = hosts.map { .init(host: $0.name, state: $0.answered ? synced : nil) }
        return status
    }
}
