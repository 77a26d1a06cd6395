import DataStores
import EngineTypes
@testable import Estate
import FoundationEssentials
import Planning
import Systems
import Testing
import Trust
import Workspace

@testable import Hosts
@testable import Operations

/// Two stacks on a ``FakeEstate``, whose services share two volumes and a database, and the commands that can start them.
struct SwapWorld {
    static let volumes = ["site_pages", "site_media"]
    static let replicas = ["site_web": 2, "site_worker": 1, "site_cron": 0, "stats_reader": 1]
    private static let stamp = "20261025000000"

    let bench: Workbench
    let estate: FakeEstate
    private var design: Design

    init() async throws {
        bench = try await Workbench(
            "database: { databases: { forum: { password: !secret forum } } }\nbackup: sftp:box@backup.invalid:/trivet\n"
        )
        try await bench.workspace.store.set("forum", Secret("a-password-for-the-forum"))
        design = try await bench.workspace.intent()
        design.stacks = [Self.stack("site"), Self.stack("stats")]
        let json = """
            {"name": "site_web", "stack": "site", "services": ["site_web"], "policy": "auto", "image": "new", "state": "current",
             "last": {"began": "2026-10-25T00:00:00Z", "from": "old", "to": "new", "isUndone": false, "isStranded": false}}
            """
        var unit: UpdateStatus = try AgentBody.decode(json.utf8)
        let time = Date(timeIntervalSince1970: 1_792_886_400)
        let items = [BackupItem(.database, "forum")] + Self.volumes.map { BackupItem(.volume, $0) }
        let point = RestorePoint(time: time, items: items, hasSnapshots: true)
        unit.last?.mark = point
        let settings = design.estate.backup.map { BackupSettings($0, estate: "tern") }
        estate = FakeEstate { state in
            state.services = [
                "site_web": .init(replicas: 2, moreVolumes: Self.volumes),
                "site_worker": .init(moreVolumes: ["site_pages"]),
                "site_cron": .init(replicas: 0, moreVolumes: ["site_pages"]),
                "stats_reader": .init(moreVolumes: ["site_media"]),
            ]
            state.volumes = Set(Self.volumes)
            state.snapshots = [point.snapshot]
            state.databases = ["forum"]
            state.databaseCopy = "forum_before_\(Self.stamp)"
            state.databaseAside = "forum_after_\(Self.stamp)"
            state.updates = [unit]
            state.offers = [BackupItem(.users)]
            state.backups = [.init(id: "ab", time: time - 3600, paths: ["/forum.sql"], tags: ["db/forum"])]
            state.backupSettings = settings
        }
    }

    private static func stack(_ name: String) -> Stack {
        let services = replicas.filter { $0.key.hasPrefix(name) }.map {
            Stack.Service(name: "\($0.key.dropFirst(name.count + 1))", image: "", replicas: $0.value, configuration: "")
        }
        return Stack(name: name, text: "", services: services)
    }

    /// The services that would find a volume missing, or data from two moments.
    var endangered: Set<String> {
        let state = estate.now
        let rolledBack =
            Self.volumes.map { state.volumes.contains("\($0)_after_\(Self.stamp)") }
            + [state.databases.contains(state.databaseAside)]
        let isMixed = Set(rolledBack).count > 1
        return Set(state.services.filter { isMixed || !state.volumes.isSuperset(of: $0.value.moreVolumes) }.keys)
    }

    /// The services that run, or whose scheduled jobs would.
    var active: Set<String> {
        Set(estate.now.services.filter { $0.value.replicas > 0 || $0.value.labels[Labels.paused] == nil }.keys)
    }

    func services() async throws -> [Docker.Service] { try await SwarmManager("a", of: estate).services() }

    func replace(_ volume: String, by existing: String? = nil) async throws {
        let number = estate.now.heard.count
        let other = existing ?? "copy\(number)"
        if existing == nil { estate.change { $0.volumes.insert(other) } }
        var replacer = try DataReplacer(bench.context(estate), store: VolumeStore(), name: volume, other: other)
        replacer.replacement.aside = "old\(number)"
        try await replacer.confirmAndRun(timeout: .seconds(3))
    }

    func rollBack() async throws {
        try await UpdateClient.with(bench.context(estate)) { try await $0.rollBack("site_web", withData: true) }
    }

    func change(_ change: ServiceChange, _ service: String, agrees: Bool = false) async throws {
        let context = bench.context(estate, operator: FakeOperator(agrees: { agrees }))
        try await ServiceControl(context).perform(change, on: service, by: "trivet service", timeout: .seconds(3))
    }

    /// Deploys each stack that the plan permits. As in Docker, a deployment replaces all labels.
    ///
    /// - Returns: the services of those stacks, on whose data the stacks' jobs would run.
    @discardableResult
    func apply() async throws -> Set<String> {
        let refusals = await StackDataCheck.run(on: ["site", "stats"], in: design, estate).refusals
        var deployed: Set<String> = []
        for stack in design.stacks where refusals[stack.name] == nil {
            for service in try await services() where service.spec.name.hasPrefix(stack.name) {
                let name = service.spec.name
                let wanted = Self.replicas[name] ?? 0
                let isPaused = service.observed(in: stack.name).isPaused
                estate.change { state in
                    state.services[name]?.replicas = isPaused ? 0 : wanted
                    state.services[name]?.labels = isPaused ? [Labels.paused: "\(wanted)"] : [:]
                }
                deployed.insert(name)
            }
        }
        return deployed
    }

    func refusal(toRemove stack: String) async -> Failure? {
        var design = design
        design.stacks.removeAll { $0.name == stack }
        return await StackDataCheck.run(on: [stack], in: design, estate).refusals[stack]
    }

    /// Runs a command that may fail or crash, and ends all faults afterwards.
    func disturb(_ fault: (inout FakeEstate.State) -> Void, _ command: () async throws -> Void) async {
        estate.change(fault)
        try? await command()
        estate.change { state in
            state.hasCrashed = false
            state.crashesWhileRenaming = nil
            state.troubles = []
            state.numberedTroubles = [:]
        }
    }

    /// Runs the commands that `trivet status` names.
    func finishSwaps() async throws {
        for volume in Self.volumes {
            guard let swap = PendingSwap.all(among: try await services()).first(where: { $0.name == volume }) else {
                continue
            }
            try await replace(volume, by: swap.other)
        }
        if !PendingSwap.all(among: try await services()).isEmpty { try await rollBack() }
    }
}
