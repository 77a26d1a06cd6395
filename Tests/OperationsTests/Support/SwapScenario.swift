import DataStores
import EngineTypes
import Estate
import FoundationEssentials
import Planning
import Systems
import Trust
import Workspace

@testable import Operations

/// The commands that replace data, each with the plan that it makes on a ``FakeEstate``.
enum SwapScenario: CaseIterable, Sendable {
    case volume, database, restoredVolume, dump, stack, undo, rollback, move, moveBack
    case load, directLoad, postgresLoad

    static let night = Date(timeIntervalSince1970: 1_700_000_000)
    private static let volumes = ["forum_pages", "forum_media"]

    private var isMove: Bool { self == .move || self == .moveBack }
    private var isLoad: Bool { self == .load || self == .directLoad || self == .postgresLoad }

    /// A service that the swap stops, or nil if it stops none.
    var heldService: String? { self == .database || isLoad ? nil : self == .dump ? "site_web" : "forum_web" }

    /// The data that the swap changes. ``FakeEstate/State/restored`` tells which of it has the new content.
    var data: Set<String> {
        switch self {
        case .volume, .restoredVolume: ["forum_pages"]
        case .database, .postgresLoad: ["forum"]
        case .load, .directLoad: ["tables of forum"]
        case .dump: ["site_db"]
        case .stack, .undo, .rollback: ["forum", "forum_pages", "forum_media"]
        case .move: ["step 0", "step 1"]
        case .moveBack: ["step 0", "step 1", "step 2"]
        }
    }

    func makeBench() async throws -> Workbench {
        let server = self == .moveBack ? #", db: { image: "server:1" }"# : ""
        let environment = self == .move ? #", environment: { PGHOST: "\#(DatabaseHost.name)" }"# : ""
        let compose = """
            services: { web: { image: "web:1", volumes: ["pages:/pages", "media:/media"]\(environment) }\(server) }
            volumes: { pages: {}, media: {} }
            """
        let engine = isMove || self == .postgresLoad ? "postgres" : "database"
        let estate = """
            \(engine): { databases: { forum: { password: !secret forum } } }
            backup: sftp:box@backup.invalid:/trivet
            stacks: { forum: { compose: forum.yaml } }

            """
        let bench = try await Workbench(estate, files: ["forum.yaml": compose])
        try await bench.workspace.store.set("forum", Secret("a-password-for-the-forum"))
        return bench
    }

    /// Returns an estate in which the command can run.
    func makeEstate(on bench: Workbench) async throws -> FakeEstate {
        let settings = try bench.workspace.estate().backup.map { BackupSettings($0, estate: "tern") }
        let json = """
            {"name": "forum_web", "stack": "forum", "services": ["forum_web"], "policy": "auto", "image": "new", "state": "current",
             "last": {"began": "2023-11-14T22:14:20Z", "from": "old", "to": "new", "isUndone": false, "isStranded": false}}
            """
        var unit: UpdateStatus = try AgentBody.decode(json.utf8)
        let items = [BackupItem(.database, "forum")] + Self.volumes.map { BackupItem(.volume, $0) }
        unit.last?.mark = RestorePoint(time: Self.night + 60, items: items)
        let estate = FakeEstate { state in
            state.services = [
                "forum_web": .init(moreVolumes: Self.volumes), "stats_reader": .init(volume: "forum_media"),
                "site_web": .init(), "site_db": .init(),
            ]
            state.volumes = Set(Self.volumes + ["spare_volume"])
            state.databases = ["forum", "spare_database"]
            state.restored = ["spare_volume", "spare_database"]
            state.hasPostgres = self == .postgresLoad
            state.updates = [unit]
            state.offers = [BackupItem(.users)]
            state.backupSettings = settings
            state.backups = [
                .init(id: "a1", time: Self.night - 5, paths: ["/forum.sql"], tags: ["db/forum"]),
                .init(id: "a2", time: Self.night, paths: ["/backup"], tags: ["volume/forum_pages"]),
                .init(id: "a3", time: Self.night, paths: ["/backup"], tags: ["volume/forum_media"]),
            ]
        }
        if self == .undo { try await SwapScenario.stack.run(on: estate, bench) }
        return estate
    }

    /// Runs the command.
    ///
    /// - Parameter edit: changes the plan before it runs.
    func run(
        on estate: FakeEstate,
        _ bench: Workbench,
        by person: FakeOperator = FakeOperator(),
        edit: (inout SwapPlan) -> Void = { _ in }
    ) async throws {
        var context = bench.context(estate, operator: person)
        if self == .dump {
            context.connections = DumpHosts(
                job: .init(estate, before: "stage: loaded", after: "stage: swapped\nEND 2 0")
            )
        }
        if isLoad { context.programs = LoadJobs(estate: estate) }
        var plan = try await makePlan(on: estate, context)
        edit(&plan)
        try await plan.run(in: context)
    }

    private func makePlan(on estate: FakeEstate, _ context: OperationContext) async throws -> SwapPlan {
        let state = estate.now
        switch self {
        case .volume:
            return try DataReplacer(context, store: VolumeStore(), name: "forum_pages", other: "spare_volume").plan()
        case .database:
            return try DataReplacer(context, store: MariaDBStore(), name: "forum", other: "spare_database").plan()
        case .restoredVolume:
            let restore = BackupRestore(
                item: BackupItem(.volume, "forum_pages"),
                snapshot: state.backups[1],
                into: "copy"
            )
            // With its copy gone, the finished exchange is recognised only by `trivet volume replace`.
            let copy: CopyStep? = state.restored.contains("forum_pages") ? nil : CopyStep(restores: [restore])
            return try DataReplacer(context, store: VolumeStore(), name: "forum_pages", other: "copy").plan(after: copy)
        case .dump:
            return try await DumpRestoring(context, item: BackupItem(.dump, "site_db"), snapshot: state.backups[0])
                .plan()
        case .stack:
            guard let data = try await BackupClient(context).stack(named: "forum") else { throw Self.unfit }
            return try await StackRestoring(context: context, data: data, limit: nil, replaces: true).plan()
        case .undo: return try await StackRestoreUndo(context, stack: "forum").plan()
        case .rollback:
            guard let last = state.updates[0].last, let point = last.mark else { throw Self.unfit }
            return try await DataRollback(
                context: context,
                version: .image(before: last, of: state.updates[0]),
                point: point
            ).plan()
        case .move, .moveBack: return try await makeMovePlan(on: estate, context)
        case .load, .directLoad, .postgresLoad: return try await makeLoadPlan(context)
        }
    }

    private func makeLoadPlan(_ context: OperationContext) async throws -> SwapPlan {
        let password = Secret("a-password-for-the-old-server")
        if self == .postgresLoad {
            let url = try PostgresURL("postgres://forum@old.invalid/forum")
            let source = PostgresLoadSource.server(url, password: password)
            return try await PostgresAccess(context).plan(loading: source, into: "forum", isAgreed: false)
        }
        let server = try DatabaseSource("mysql://forum@old.invalid/forum")
        let load = MariaDBLoad(database: "forum", owner: "forum", login: [], asRoot: false)
        let host = try context.workspace.estate().hosts[0]
        return DatabaseLoading(load, of: .server(server, password: password), on: host, isDirect: self == .directLoad)
            .plan(isAgreed: false)
    }

    private static var unfit: Failure { Failure(.invalid, "the estate does not fit the scenario") }

    /// The plan has its own hold and order. Its steps are replaced, because ``FakeEstate`` has no PostgreSQL.
    private func makeMovePlan(on estate: FakeEstate, _ context: OperationContext) async throws -> SwapPlan {
        let isBack = self == .moveBack
        let request = PostgresMoveRequest(
            service: "forum_db",
            database: "forum",
            containerDatabase: nil,
            isBack: isBack
        )
        let move = try await PostgresMove(request, in: context, timeout: 3)
        var plan = try move.plan(
            after: PostgresMoveRequest.Progress(pending: nil, hasService: true, estateHasData: true),
            among: try await SwarmManager("a", of: estate).services(),
            allowsRemovals: false
        )
        for index in plan.steps.indices {
            let isLocked = plan.steps[index].preparesUnderLock
            plan.steps[index] = StandIn(name: "step \(index)", estate: estate, preparesUnderLock: isLocked)
        }
        return plan
    }

    private struct StandIn: SwapStep {
        let name: String
        let estate: FakeEstate
        let preparesUnderLock: Bool

        func exchange(via access: SwapAccess) -> SwapResult {
            estate.change { $0.restored.insert(name) }
            return .changed(nil)
        }
    }
}
