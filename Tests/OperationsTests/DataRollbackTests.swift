import EngineTypes
import Estate
import FoundationEssentials
import Planning
import Systems
import Testing
import Trust
import Workspace

@testable import Operations

@Suite struct `Rolling an update back with its data` {
    private static let point = RestorePoint(
        time: Date(timeIntervalSince1970: 1_792_886_400),
        items: [BackupItem(.database, "forum"), BackupItem(.volume, "site_pages")],
        hasSnapshots: true
    )
    private static let stamp = "20261025000000"
    private let bench: Workbench

    init() async throws {
        bench = try await Workbench(
            "database: { databases: { forum: { password: !secret forum } } }\nbackup: sftp:box@backup.invalid:/trivet\n"
        )
        try await bench.workspace.store.set("forum", Secret("a-password-for-the-forum"))
    }

    private func estate(_ edit: (inout FakeEstate.State) -> Void = { _ in }) throws -> FakeEstate {
        let json = """
            {"name": "site_web", "stack": "site", "services": ["site_web"], "policy": "auto", "image": "new", "state": "current",
             "last": {"began": "2026-10-25T00:00:00Z", "from": "old", "to": "new", "isUndone": false, "isStranded": false}}
            """
        var unit: UpdateStatus = try AgentBody.decode(json.utf8)
        unit.last?.mark = Self.point
        let settings = BackupSettings(try #require(try bench.workspace.estate().backup), estate: "tern")
        return FakeEstate { state in
            state.services = [
                "site_web": .init(replicas: 2, volume: "site_pages"), "stats_reader": .init(volume: "site_pages"),
            ]
            state.volumes = ["site_pages"]
            state.snapshots = [Self.point.snapshot]
            state.databases = ["forum"]
            state.databaseCopy = "forum_before_\(Self.stamp)"
            state.databaseAside = "forum_after_\(Self.stamp)"
            state.updates = [unit]
            state.offers = [BackupItem(.users)]
            state.backups = [.init(id: "ab", time: Self.point.time - 3600, paths: ["/forum.sql"], tags: ["db/forum"])]
            state.backupSettings = settings
            edit(&state)
        }
    }

    private func rollBack(_ estate: FakeEstate, operator person: FakeOperator = FakeOperator()) async throws {
        try await UpdateClient.with(bench.context(estate, operator: person)) {
            try await $0.rollBack("site_web", withData: true)
        }
    }

    private func expectRolledBack(_ estate: FakeEstate, _ comment: Comment? = nil) {
        let state = estate.now
        #expect(state.volumes == ["site_pages", "site_pages_after_\(Self.stamp)"], comment)
        #expect(state.databases == ["forum", state.databaseAside], comment)
        #expect(state.services.mapValues(\.replicas) == ["site_web": 2, "stats_reader": 1], comment)
        #expect(state.services.values.flatMap(\.labels.keys).isEmpty, comment)
        #expect(state.updates[0].last?.isUndone == true, comment)
        #expect(!state.wasExchangedUnsafely, comment)
    }

    private func expectUntouched(_ estate: FakeEstate) {
        #expect(estate.now.heard.filter { $0.contains("service update") || $0.contains("/v1/updates/orders") }.isEmpty)
        #expect(!estate.now.wasExchangedUnsafely)
    }

    @Test func `the data is exchanged under the lock while all its users are stopped, and the newer data stays`()
        async throws
    {
        let estate = try estate()
        try await rollBack(estate)
        expectRolledBack(estate)
        let time = LocalTime.text(Self.point.time)
        #expect(
            estate.said[1...4] == [
                "  ~ database forum: its state of \(time); MariaDB reports no table written since then",
                "  ~ volume site_pages: its state of \(time); no file was written since then",
                "  - stopped meanwhile: site_web, stats_reader",
                "  + the newer data is kept in forum_after_20261025000000, site_pages_after_20261025000000",
            ]
        )
    }

    @Test(arguments: [FakeEstate.Trouble.answerIsLost, .requestIsLost, .death("a")])
    func `after a fault at any request no service runs on mixed data, and the same command finishes the work`(
        trouble: FakeEstate.Trouble
    ) async throws {
        let undisturbed = try estate()
        try await rollBack(undisturbed)
        // Most requests only read the Swarm again.
        let requests = undisturbed.now.heard.enumerated().filter {
            !$0.element.contains(/GET \/(nodes|tasks)|docker (info|node)|test -e/)
        }
        try #require(requests.count > 20)
        for (number, request) in requests {
            let estate = try estate { $0.numberedTroubles = [number: trouble] }
            let comment: Comment = "request \(number): \(request.prefix(80))"
            if (try? await rollBack(estate)) == nil {
                let state = estate.now
                let isMixed =
                    state.databases.contains(state.databaseAside)
                    != state.volumes.contains("site_pages_after_\(Self.stamp)")
                if isMixed { #expect(state.services.values.map(\.replicas) == [0, 0], comment) }
                try await rollBack(estate)
            }
            expectRolledBack(estate, comment)
        }
    }

    @Test func `a volume that was set aside just before a host died gets its copy`() async throws {
        let estate = try estate { $0.volumes = ["site_pages_before_\(Self.stamp)", "site_pages_after_\(Self.stamp)"] }
        try await rollBack(estate)
        expectRolledBack(estate)
    }

    @Test(arguments: [true, false])
    func `a newer update or a new user during the question stops it before any service stops`(isUpdate: Bool)
        async throws
    {
        let estate = try estate()
        let slow = FakeOperator(agrees: {
            estate.change { state in
                if isUpdate {
                    state.updates[0].last?.mark?.time += 60
                } else {
                    state.services["new_app"] = .init(volume: "site_pages")
                }
            }
            return true
        })
        let failure = await #expect(throws: Failure.self) { try await rollBack(estate, operator: slow) }
        #expect(
            failure?.what
                == "site_web or its data has changed since the confirmation prompt, so nothing was rolled back"
        )
        expectUntouched(estate)
    }

    @Test(arguments: [true, false]) func `without its snapshot or its backup it is refused before anything is copied`(
        hasSnapshot: Bool
    ) async throws {
        let estate = try estate { if hasSnapshot { $0.backups = [] } else { $0.snapshots = [] } }
        let failure = await #expect(throws: Failure.self) { try await rollBack(estate) }
        #expect(failure?.what.hasPrefix("\(hasSnapshot ? "forum" : "site_pages") cannot be restored to") == true)
        #expect(estate.now.volumes.union(estate.now.databases) == ["site_pages", "forum"])
        expectUntouched(estate)
    }

    @Test(arguments: [true, false])
    func `a host path that the update has not recorded stops it before anything changes`(hasPoint: Bool) async throws {
        let estate = try estate { state in
            state.services["site_web"]?.labels[Labels.hostData] = #"["/srv/wiki"]"#
            if !hasPoint { state.updates[0].last?.mark = nil }
        }
        let failure = await #expect(throws: Failure.self) { try await rollBack(estate) }
        #expect(failure?.what.hasSuffix("lacks /srv/wiki") == true)
        expectUntouched(estate)
    }

    @Test func `a database that cannot be swapped stops it before any service stops`() async throws {
        let estate = try estate { $0.swapObstacle = "triggers cannot go to another database: audit" }
        let failure = await #expect(throws: Failure.self) { try await rollBack(estate) }
        #expect(failure?.words == "triggers cannot go to another database: audit")
        expectUntouched(estate)
    }

    @Test func `a refusal of the first swap starts the services again with the image that fits their data`()
        async throws
    {
        let estate = try estate()
        let person = FakeOperator(pressedControlC: {
            guard estate.now.services["site_web"]?.replicas == 0 else { return false }
            #expect(estate.now.lock == "trivet update rollback --with-data")
            estate.change { $0.databases = ["forum"] }
            return false
        })
        let failure = await #expect(throws: Failure.self) { try await rollBack(estate, operator: person) }
        #expect(failure?.kind == .refused)
        #expect(estate.now.services.mapValues(\.replicas) == ["site_web": 2, "stats_reader": 1])
        #expect(estate.now.updates[0].last?.isUndone == false)
    }

    @Test func `a no and another operator's lock each leave the services alone`() async throws {
        let estate = try estate { $0.lock = "trivet apply" }
        let declined = await #expect(throws: Failure.self) {
            try await rollBack(estate, operator: FakeOperator(agrees: { false }))
        }
        let locked = await #expect(throws: Failure.self) { try await rollBack(estate) }
        #expect([declined?.kind, locked?.kind] == [.declined, .locked])
        expectUntouched(estate)
    }
}
