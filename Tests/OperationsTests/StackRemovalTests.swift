import Estate
import Planning
import Systems
import Testing

@testable import Operations

struct StackRemovalTests {
    private static let text = """
        estate: tern
        hosts: { box: local }
        edge: { internal: [forum.example, site.example] }
        database:
          databases:
            board: { password: !secret forum-db }
            members: { password: !secret members-db }
        jobs:
          digest: { run: forum/app, at: daily 03:00 }
        watch:
          - { name: forum, http: "https://forum.example/latest?all" }
          - { name: help, http: "https://forum.example/help/" }
        stacks:
          forum:
            compose: forum.yaml
            routes: { forum.example: "app:80" }
            env: { DB: !secret forum-db, MEMBERS: !secret members-db }
          site:
            compose: site.yaml
            routes: { site.example: "app:80", forum.example/help: "app:80" }
            env: { MEMBERS: !secret members-db }

        """
    private static let compose = FileSource([
        "forum.yaml": """
        services: { app: { image: "redmine:6", volumes: ["files:/files", "avatars:/avatars"] } }
        volumes: { files: {}, avatars: {} }
        """,
        "site.yaml": """
        services: { app: { image: "nginx:1", volumes: ["forum_avatars:/avatars"] } }
        volumes: { forum_avatars: { external: true } }
        """,
    ])
    private static let board = DatabaseTrash.Object(.mariadb, "board")

    private static func traces(volumes: [String] = [], trash: [TrashName] = [], databases: [String] = []) -> StackTraces
    {
        var traces = StackTraces()
        traces.volumes.volumes = volumes.map { VolumeStatus(name: $0) }
        traces.volumes.removed = trash.map { RemovedVolume($0, host: nil, keepDays: 7) }
        traces.databases = databases.map { DatabaseTrash.Entry(DatabaseTrash.Object(.mariadb, $0)) }
        return traces
    }

    private static func belongings(of stack: String = "forum", _ traces: StackTraces) throws -> StackBelongings? {
        let files = EstateCheck.check(estateText: text, file: "trivet.yaml", files: compose, secretNames: nil)
        #expect(files.faults == [])
        let secrets: [String] = ["forum-db", "members-db"]
        return try StackBelongings(of: stack, text: text, files: files, secrets: secrets, traces: traces, now: 100)
    }

    private static func plan(_ steps: [(system: String, kind: String, name: String)]) -> Plan {
        let all: [Plan.Step] = steps.map { step in
            let resource = ResourceID(kind: step.kind, name: step.name)
            let change = Change(.change, "update")
            return Plan.Step(host: nil, system: SystemName(step.system), resource: resource, change: change, stage: 0)
        }
        return Plan(estate: "tern", steps: all)
    }

    @Test func `a stack takes its own data and settings along, and leaves what another one uses`() throws {
        let traces = Self.traces(
            volumes: ["forum_files", "forum_avatars", "forum_app.data-49f653fe", "forum-two_files"],
            databases: ["board", "board_undo_20261220140327", "board_games", "members"]
        )
        let all = try #require(try Self.belongings(traces))
        #expect(all.record.volumes.map(\.name) == ["forum_files", "forum_app.data-49f653fe"])
        #expect(all.record.databases.map(\.name) == ["board", "board_undo_20261220140327"])
        #expect(all.record.secrets == ["forum-db"])
        #expect(all.kept.contains("the volume forum_avatars, which the stack site uses"))
        #expect(all.kept.contains("the MariaDB database members, which the stack site uses"))
        let rest = try #require(EstateReader.read(all.remainingText, file: "trivet.yaml").value)
        #expect(rest.stacks.map(\.name) == ["site"])
        #expect(rest.jobs.isEmpty)
        #expect(rest.monitoring?.watches.map(\.name) == ["help"])
    }

    @Test func `a database stays while another stack is deployed with it`() throws {
        var traces = Self.traces(databases: ["board"])
        traces.otherUsers[BackupItem(.database, "board")] = "site"
        let all = try #require(try Self.belongings(traces))
        #expect(all.record.databases.isEmpty)
        #expect(all.record.secrets.isEmpty)
    }

    @Test func `the leftovers of a deleted entry are found by name, but a database alone is no stack`() throws {
        let found = try #require(try Self.belongings(of: "old", Self.traces(volumes: ["old_data"], databases: ["old"])))
        #expect(found.removed == ["the volume old_data", "the MariaDB database old"])
        let none: StackBelongings? = try Self.belongings(of: "board", Self.traces(databases: ["board"]))
        #expect(none?.name == nil)
    }

    @Test func `a system with another pending change is left out`() {
        let before = Self.plan([("jobs", "file", "/jobs.json"), ("stacks", "stack", "forum")])
        let after = Self.plan([
            ("jobs", "retired", "file /jobs.json"), ("monitoring", "file", "/rules.yml"),
            ("stacks", "retired", "stack forum"),
        ])
        #expect(RemovalApply.pendingSystems(before: before, after: after, stack: "forum") == [SystemName("jobs")])
        let release = Self.plan([("stacks", "stack", "site")])
        #expect(RemovalApply.pendingSystems(before: before, after: release, stack: "forum") == [StacksSystem.name])
    }

    @Test func `a secret is deleted only when its copy is stored, and the copy goes with the record`() {
        var record = RemovedStack(stack: "forum", time: 100)
        record.secrets = ["forum-db"]
        let original: [String: Secret] = ["forum-db": Secret("one")]
        var store = original
        record.deleteSecrets(from: &store, except: [])
        #expect(store == original)
        record.save(in: &store)
        record.deleteSecrets(from: &store, except: [])
        record.save(in: &store)
        #expect(store["forum-db"] == nil)
        #expect(RemovedStack.all(in: store) == [record])
        #expect(record.savedSecrets(in: store) == original)
        record.forget(in: &store)
        #expect(store.isEmpty)
    }

    @Test func `an undo takes the volume of its own removal, and can be repeated`() {
        var record = RemovedStack(stack: "forum", time: 100)
        record.volumes = [RemovedStack.Volume(name: "forum_files", host: nil, earlier: 50)]
        let trash: [TrashName] = [50, 90, 300].map { TrashName(name: "forum_files", seconds: $0) }
        let plan = RemovalUndoPlan(record, text: "", store: [:], traces: Self.traces(trash: trash))
        #expect(plan.volumes.map(\.seconds) == [90])
        record.volumes[0].removed = 90
        let restored = Self.traces(volumes: ["forum_files"], trash: [trash[2]])
        let again = RemovalUndoPlan(record, text: "", store: [:], traces: restored)
        #expect(again.volumes.isEmpty && again.conflicts.isEmpty && again.lost.isEmpty)
    }

    @Test func `an undo replaces nothing of a new stack with the same name, and names lost data`() {
        var record = RemovedStack(stack: "forum", time: 100, estateFile: Self.text)
        record.entries = [EstateEntry(["stacks", "forum"])]
        record.volumes = [RemovedStack.Volume(name: "forum_files", host: nil)]
        record.databases = [Self.board]
        let traces = Self.traces(volumes: ["forum_files"], trash: [TrashName(name: "forum_files", seconds: 101)])
        let plan = RemovalUndoPlan(record, text: "stacks: { forum: { compose: new.yaml } }", store: [:], traces: traces)
        #expect(plan.conflicts.count == 2)
        #expect(plan.lost == ["the MariaDB database board"])
    }

    @Test func `a stack whose files were reverted finds its data without a record`() {
        var traces = Self.traces(trash: [TrashName(name: "forum_files", seconds: 101)])
        let mark = DatabaseTrash.Mark(stack: "forum", removal: 100, until: 200)
        traces.databases = [DatabaseTrash.Entry(Self.board, mark: mark, isInUse: false)]
        let record = RemovalUndoPlan.record(of: "forum", volumes: ["forum_files"], traces: traces)
        let plan = RemovalUndoPlan(record, text: Self.text, store: [:], traces: traces)
        #expect(plan.volumes.map(\.name) == ["forum_files"])
        #expect(plan.databases == [Self.board])
    }

    @Test func `an undeclared volume belongs to the stack with the longest matching name`() throws {
        var traces = Self.traces(volumes: ["forum_cache", "forum_old_data", "forum_old_web.data-49f653fe"])
        traces.otherStacks = ["forum_old"]
        let all = try #require(try Self.belongings(traces))
        #expect(all.record.volumes.map(\.name) == ["forum_cache"])
        traces.otherStacks = ["forum"]
        let unknown: StackBelongings? = try Self.belongings(of: "forum_old", traces)
        #expect(unknown?.name == nil)
        traces.isInHistory = true
        let old = try #require(try Self.belongings(of: "forum_old", traces))
        #expect(old.record.volumes.map(\.name) == ["forum_old_data", "forum_old_web.data-49f653fe"])
    }

    @Test func `a resumed removal spares the data with which another stack has been deployed since`() throws {
        let estate = try #require(EstateReader.read(Self.text, file: "trivet.yaml").value)
        var record = RemovedStack(stack: "old", time: 100)
        record.volumes = ["old_data", "old_cache"].map { RemovedStack.Volume(name: $0, host: nil) }
        let unused = DatabaseTrash.Object(.mariadb, "unused")
        let owner = DatabaseTrash.Object(.mariadb, "old", isUser: true)
        record.databases = [DatabaseTrash.Object(.mariadb, "old"), owner, unused]
        var traces = Self.traces(volumes: ["old_data", "old_cache"], databases: ["old", "unused"])
        traces.otherUsers[BackupItem(.database, "old")] = "site"
        let spared: [String] = record.spare(volumes: ["old_data"], in: estate, traces: traces)
        #expect(spared == ["the volume old_data", "the MariaDB database old", "the MariaDB user old"])
        #expect(record.volumes.map(\.name) == ["old_cache"])
        #expect(record.databases == [unused])
    }

    @Test func `a removal is unfinished while its data is in place, or its database server is silent`() {
        var record = RemovedStack(stack: "forum", time: 100)
        record.volumes = [RemovedStack.Volume(name: "forum_files", host: nil)]
        record.databases = [Self.board]
        let inPlace: StackTraces = Self.traces(volumes: ["forum_files"], databases: ["board"])
        #expect(record.dataOutsideTrash(in: inPlace) == ["the volume forum_files", "the MariaDB database board"])
        var traces = Self.traces(trash: [TrashName(name: "forum_files", seconds: 101)])
        #expect(record.dataOutsideTrash(in: traces) == ["the MariaDB database board"])
        let mark = DatabaseTrash.Mark(stack: "forum", removal: 100, until: 200)
        traces.databases = [DatabaseTrash.Entry(Self.board, mark: mark, isInUse: false)]
        #expect(record.dataOutsideTrash(in: traces).isEmpty)
    }

    @Test func `a second removal adds its leftovers to the first, unless it removes a new stack`() throws {
        var first = RemovedStack(stack: "forum", time: 100, until: 900)
        first.entries = [EstateEntry(["stacks", "forum"])]
        first.databases = [Self.board]
        var second = RemovedStack(stack: "forum", time: 200)
        second.volumes = [RemovedStack.Volume(name: "forum_avatars", host: nil)]
        second.databases = [Self.board]
        let both = try #require(first.adding(leftovers: second))
        #expect(both.time == 100 && both.until == nil)
        #expect(both.entries == first.entries)
        #expect(both.volumes == second.volumes)
        #expect(both.databases == [Self.board])
        second.entries = first.entries
        #expect(first.adding(leftovers: second) == nil)
    }

    @Test func `the copies of a stack are listed with it`() throws {
        var traces = Self.traces()
        traces.copies = ["forum-copy"]
        let all = try #require(try Self.belongings(traces))
        #expect(all.removed.contains("the copy forum-copy, permanently"))
    }

    @Test func `removed secrets are named to whoever removes an operator, until they expire`() throws {
        let estate = try #require(EstateReader.read(Self.text, file: "trivet.yaml").value)
        var record = RemovedStack(stack: "old", time: 100, until: 200)
        record.secrets = ["old-key"]
        var store: [String: Secret] = ["old-key": Secret("one")]
        record.save(in: &store)
        record.deleteSecrets(from: &store, except: [])
        RemovedStack.forgetExpired(in: &store, now: 199)
        let advice: String = OperatorRemoval.advice(after: "ada", in: estate, secretNames: store.keys.sorted())
        #expect(advice.contains("after an undo: old-key\n"))
        RemovedStack.forgetExpired(in: &store, now: 200)
        #expect(store.isEmpty)
    }

    @Test func `an undo renews only the grants of the removed services, and only once`() throws {
        var record = RemovedStack(stack: "forum", time: 100, until: 200)
        record.serviceIDs = ["a", "b"]
        var store: [String: Secret] = [:]
        record.markUndone(in: &store, until: 300)
        #expect(RemovedStack.all(in: store).isEmpty)
        let former: [String] = RemovedStack.all(in: store, undone: true).flatMap(\.serviceIDs)
        let limit = StackLimit(stacks: ["forum": StackLimit.Grant(services: ["a"], since: 7)], isReadOnly: true)
        let renewed = try #require(limit.renewing("forum", from: former, to: ["c"]))
        #expect(renewed.stacks["forum"] == StackLimit.Grant(services: ["c"], since: 7))
        #expect(renewed.isReadOnly)
        #expect(renewed.renewing("forum", from: former, to: ["d"]) == nil)
        #expect(limit.renewing("forum", from: former, to: []) == nil)
    }
}
