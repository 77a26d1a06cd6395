import EngineTypes
import Estate
import FoundationEssentials
import Planning
import Systems
import Testing
import Trust
import Workspace

@testable import Operations

@Suite struct `Restoring a whole stack` {
    private static let night = Date(timeIntervalSince1970: 1_700_000_000)
    private static let data: Set = ["forum", "forum_pages", "forum_media"]
    private let bench: Workbench

    init() async throws {
        let compose = """
            services: { web: { image: "web:1", volumes: ["pages:/pages", "media:/media"] } }
            volumes: { pages: {}, media: {} }
            """
        let estate = """
            database: { databases: { forum: { password: !secret forum } } }
            backup: sftp:box@backup.invalid:/trivet
            stacks: { forum: { compose: forum.yaml } }

            """
        bench = try await Workbench(estate, files: ["forum.yaml": compose])
        try await bench.workspace.store.set("forum", Secret("a-password-for-the-forum"))
    }

    private func estate(_ change: (inout FakeEstate.State) -> Void = { _ in }) throws -> FakeEstate {
        let settings = try bench.workspace.estate().backup.map { BackupSettings($0, estate: "tern") }
        return FakeEstate { state in
            state.services = [
                "forum_web": .init(moreVolumes: ["forum_pages", "forum_media"]),
                "stats_reader": .init(volume: "forum_media"), "other_web": .init(),
            ]
            state.volumes = ["forum_pages", "forum_media"]
            state.databases = ["forum"]
            state.offers = [BackupItem(.users)]
            state.backupSettings = settings
            state.backups = [
                .init(id: "a1", time: Self.night - 5, paths: ["/forum.sql"], tags: ["db/forum"]),
                .init(id: "a2", time: Self.night, paths: ["/backup"], tags: ["volume/forum_pages"]),
                .init(id: "a3", time: Self.night, paths: ["/backup"], tags: ["volume/forum_media"]),
            ]
            change(&state)
        }
    }

    private func restore(_ estate: FakeEstate, _ name: String = "stack/forum", by person: FakeOperator = FakeOperator())
        async throws
    {
        try await BackupRestoring(bench.context(estate, operator: person), what: name, replace: true).run()
    }

    private static func snapshot(after seconds: Double) throws -> VolumePast.Snapshot {
        let name = AutomaticSnapshots.name(at: night + seconds, secret: "ab")
        return try #require(VolumePast.Snapshot(automatic: name, of: ["forum_pages", "forum_media"]))
    }

    private func restore(_ name: String, at seconds: Double?, in estate: FakeEstate) async throws {
        let moment = seconds.map { BackupRestoring.Moment(text: "then", time: Self.night + $0) }
        try await BackupRestoring(bench.context(estate), what: name, moment: moment, replace: true).run()
    }

    @Test
    func `a time between two backups takes the files from the last snapshot before it, and the rows of that second`()
        async throws
    {
        let snapshots = try [900, 1800, 2700].map(Self.snapshot)
        let estate = try estate { $0.past = VolumePast(snapshots: snapshots) }
        try await restore("stack/forum", at: 2000, in: estate)
        #expect(Array(estate.now.copiedSnapshots.values) == [snapshots[1].name, snapshots[1].name])
        let replayed: [Date?] = estate.now.jobs.values.map {
            if case .restore(let restore) = $0.job { restore.until } else { nil }
        }
        #expect(replayed == [Self.night + 1800])
    }

    @Test(arguments: ["stack/forum", "forum_pages"])
    func `without a time a restore takes the newest backup, because a later snapshot may show the damage`(name: String)
        async throws
    {
        let later = try Self.snapshot(after: 900)
        let estate = try estate { $0.past = VolumePast(snapshots: [later]) }
        try await restore(name, at: nil, in: estate)
        #expect(estate.now.copiedSnapshots.isEmpty)
        #expect(estate.now.restored.contains("forum_pages"))
    }

    @Test func `a volume returns from a snapshot although the estate has no repository`() async throws {
        let snapshot = try Self.snapshot(after: 900)
        let estate = try estate {
            ($0.past, $0.backupSettings, $0.backups) = (VolumePast(snapshots: [snapshot]), nil, [])
        }
        try await restore("forum_pages", at: 1000, in: estate)
        #expect(Array(estate.now.copiedSnapshots.values) == [snapshot.name])
    }

    private func undo(_ estate: FakeEstate) async throws {
        try await StackRestoreUndo(bench.context(estate), stack: "forum").run()
    }

    private func restoredData(_ estate: FakeEstate) -> Set<String> { estate.now.restored.intersection(Self.data) }

    private func isRunning(_ estate: FakeEstate) -> Bool { estate.now.services.values.allSatisfy { $0.replicas == 1 } }

    @Test func `brings the database to the moment of the files, and stops only the services that use the data`()
        async throws
    {
        let estate = try estate()
        try await restore(estate)
        #expect(restoredData(estate) == Self.data)
        #expect(isRunning(estate))
        #expect(estate.said.contains { $0.hasPrefix("  + db/forum: ") && $0.contains("and the changes since") })
        #expect(estate.said.contains("  ~ stopped for the swap: forum_web, stats_reader"))
        let lastCopy = try #require(estate.now.heard.lastIndex { $0.contains("/v1/backups/start") })
        let firstStop = try #require(estate.now.heard.firstIndex { $0.contains("--replicas 0") })
        #expect(lastCopy < firstStop)
    }

    @Test func `is undone by one command, and only once`() async throws {
        let estate = try estate()
        try await restore(estate)
        try await undo(estate)
        #expect(restoredData(estate) == [])
        #expect(estate.now.restored.count == 3)
        #expect(isRunning(estate))
        let failure = await #expect(throws: Failure.self) { try await undo(estate) }
        #expect(failure?.what.hasSuffix("is already undone") == true)
    }

    @Test func `is not undone in part after some of the replaced data was removed`() async throws {
        let estate = try estate()
        try await restore(estate)
        estate.change { $0.volumes = $0.volumes.filter { !$0.hasPrefix("forum_media_undo_") } }
        let failure = await #expect(throws: Failure.self) { try await undo(estate) }
        #expect(failure?.what.hasSuffix("nothing is kept of volume/forum_media") == true)
        #expect(restoredData(estate) == Self.data)
    }

    @Test func `leaves a volume without a backup from that time alone, says so, and can still be undone`() async throws
    {
        let estate = try estate { $0.backups[2].time += 86400 }
        let moment = BackupRestoring.Moment(text: "", time: Self.night + 60)
        try await BackupRestoring(bench.context(estate), what: "stack/forum", moment: moment, replace: true).run()
        #expect(restoredData(estate) == ["forum", "forum_pages"])
        #expect(estate.said.last?.contains("except for volume/forum_media") == true)
        try await undo(estate)
        #expect(restoredData(estate) == [])
    }

    @Test func `is not held back by the old backups of a volume that is no longer saved`() async throws {
        let estate = try estate { state in
            state.backups[2].time -= 90 * 86400
            state.backupSettings?.without = ["forum_media"]
        }
        try await restore(estate)
        #expect(restoredData(estate) == ["forum", "forum_pages"])
        #expect(estate.said.contains("the stack forum as it was at \(LocalTime.zonedText(Self.night)):"))
    }

    @Test func `leaves a paused stack paused`() async throws {
        let estate = try estate { state in
            state.services["forum_web"]?.replicas = 0
            state.services["forum_web"]?.labels = [Labels.paused: "1"]
        }
        try await restore(estate)
        #expect(restoredData(estate) == Self.data)
        #expect(estate.now.services["forum_web"]?.replicas == 0)
    }

    @Test func `stops nothing if the database cannot be swapped`() async throws {
        let estate = try estate { $0.swapObstacle = "triggers cannot go to another database: audit" }
        let failure = await #expect(throws: Failure.self) { try await restore(estate) }
        #expect(failure?.words?.contains("audit") == true)
        #expect(!estate.now.heard.contains { $0.contains("--replicas 0") })
    }

    @Test func `starts the services again if the first volume cannot be looked up`() async throws {
        let estate = try estate { $0.backups.removeFirst() }
        let person = FakeOperator(pressedControlC: {
            estate.change { state in
                guard state.services["forum_web"]?.replicas == 0 else { return }
                state.troubles = Array(repeating: ("/v1/estate/volumes", .requestIsLost), count: 20)
            }
            return false
        })
        await #expect(throws: Failure.self) { try await restore(estate, by: person) }
        #expect(estate.said.contains("the data of forum is unchanged"))
        #expect(restoredData(estate) == [])
        #expect(isRunning(estate))
    }

    @Test func `a name that a database has too means the stack only if the operator says so`() async throws {
        let (asked, scripted) = (try estate(), try estate())
        try await restore(asked, "forum")
        try await restore(scripted, "forum", by: FakeOperator(assumeYes: true))
        #expect(restoredData(asked) == Self.data)
        #expect(restoredData(scripted) == ["forum"])
        #expect(scripted.said.contains { $0.contains("`trivet restore stack/forum` restores all its data") })
    }

    @Test(arguments: [true, false])
    func `after a crash at any change no service runs on mixed data, and there is a way on and a way back`(goesOn: Bool)
        async throws
    {
        let undisturbed = try estate()
        try await restore(undisturbed)
        let isChange = { (request: String) in
            ["service update", "RENAME", "/replace"].contains { request.contains($0) }
        }
        let changes = undisturbed.now.heard.indices.filter { isChange(undisturbed.now.heard[$0]) }
        try #require(changes.count >= 7)
        for number in changes {
            let estate = try estate { $0.numberedTroubles = [number: .crash] }
            try? await restore(estate)
            estate.change { $0.hasCrashed = false }
            let comment: Comment = "request \(number): \(undisturbed.now.heard[number].prefix(80))"
            if ![[], Self.data].contains(restoredData(estate)) {
                #expect(["forum_web", "stats_reader"].map { estate.now.services[$0]?.replicas } == [0, 0], comment)
            }
            let hasBegun = !isRunning(estate) || !restoredData(estate).isEmpty
            if goesOn { try await restore(estate) } else if hasBegun { try await undo(estate) }
            #expect(restoredData(estate) == (goesOn ? Self.data : []), comment)
            #expect(isRunning(estate), comment)
        }
    }

    @Test(arguments: [true, false])
    func `a volume that was renamed just before a crash is put into place`(goesOn: Bool) async throws {
        let estate = try estate { $0.crashesWhileRenaming = "forum_pages" }
        try? await restore(estate)
        estate.change { ($0.hasCrashed, $0.crashesWhileRenaming) = (false, nil) }
        if goesOn { try await restore(estate) } else { try await undo(estate) }
        #expect(estate.now.volumes.isSuperset(of: ["forum_pages", "forum_media"]))
        #expect(restoredData(estate) == (goesOn ? Self.data : []))
    }

    @Test(arguments: [("forum_pages", "--replicas 0"), ("forum_pages", "/volumes/replace"), ("forum", "RENAME TABLE")])
    func `the restore of a single item is finished by the same command`(item: String, crash: String) async throws {
        let estate = try estate { $0.troubles = [(crash, .crash)] }
        try? await restore(estate, item, by: FakeOperator(assumeYes: true))
        try #require(estate.now.hasCrashed)
        estate.change { $0.hasCrashed = false }
        try await restore(estate, item, by: FakeOperator(assumeYes: true))
        #expect(estate.now.restored == [item])
        #expect(isRunning(estate))
    }

    @Test func `the restore of a single item does not take the copy of another backup from that day`() async throws {
        let estate = try estate { $0.lock = "trivet apply" }
        try? await restore(estate, "forum_pages")
        let earlier = try #require(estate.now.restored.first)
        estate.change { state in
            state.lock = nil
            state.backups[1].time += 1
        }
        try await restore(estate, "forum_pages")
        #expect(estate.now.restored == [earlier, "forum_pages"])
    }

    @Test func `an unfinished restore is not continued from a newer backup`() async throws {
        let estate = try estate { $0.crashesWhileRenaming = "forum_pages" }
        try? await restore(estate)
        estate.change { state in
            (state.hasCrashed, state.crashesWhileRenaming) = (false, nil)
            state.backups += state.backups.map { .init(id: "b", time: $0.time + 900, paths: $0.paths, tags: $0.tags) }
        }
        let failure = await #expect(throws: Failure.self) { try await restore(estate) }
        #expect(failure?.next?.contains("--at \(Self.night.ISO8601Format()) --replace") == true)
    }
}
