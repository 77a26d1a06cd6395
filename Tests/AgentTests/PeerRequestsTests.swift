import AsyncHTTPClient
import Engines
import Estate
import Foundation
import Planning
import Systems
import TestSupport
import Testing

@testable import Agent

/// What a host's certificate is enough for: with one, all agents can be reached.
@Suite(.patientTimeouts) struct PeerRequestsTests {
    private static let pages = BackupItem(.volume, "pages")
    private static let newest = Restic.Snapshot(id: "4f0b", time: Date(), paths: ["/x/pages"], tags: ["volume/pages"])

    private static func backup(_ id: String, _ path: String) -> Restic.Snapshot {
        Restic.Snapshot(id: id, time: Date(), paths: [path], tags: [])
    }

    private static func restore(
        _ item: BackupItem = pages,
        _ snapshot: Restic.Snapshot = newest,
        into: String = "pages_then",
        path: String? = nil
    ) -> BackupJob { .restore(BackupRestore(item: item, snapshot: snapshot, into: into, path: path)) }

    @Test func `an agent may request a backup from a peer, but never a restore`() async throws {
        let place = "/tmp/trivet-peers-\(UUID().uuidString.prefix(8))"
        try FileManager.default.createDirectory(atPath: place, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: place) }
        var paths = AgentPaths()
        paths.journal = "\(place)/journal.sqlite"
        paths.docker = "\(place)/docker.sock"
        (paths.heartbeats, paths.people, paths.table) = ("\(place)/heartbeats", "\(place)/people", "\(place)/table")
        let agent = try AgentAssembly(
            settings: WatcherTests.settings,
            paths: paths,
            http: .shared,
            tls: nil,
            version: "1",
            environment: [:]
        )
        let (api, socket) = (agent.api, "\(place)/peers.sock")
        let listener = Listener(
            place: .socket(socket),
            router: { api.router(isForPeers: true) },
            logger: agent.logger
        )
        let wire = Wire(http: HTTPClient.shared, socket: socket, deadline: .seconds(20))
        let restore = Array(try StatusCoding.encoder().encode(Self.restore()))
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await listener.run() }
            try await waitUntil { (try? await wire.send(.get, "/healthz")) != nil }
            for (path, body, status) in [
                ("/v1/backups/start", restore, 403), ("/v1/backups/start", [], 200),
                ("/v1/backups/wishes", [91, 93], 204),
                ("/v1/volumes/remove", [], 403), ("/v1/node", [], 403),
                ("/v1/isolation", Array(#"{"host":"kestrel","unseen":"run this"}"#.utf8), 400),
                ("/v1/estate/backups/wishes", [91, 93], 403),
            ] {
                let answer = try await wire.send(.post, path, body: body)
                #expect(answer.status == status, "\(path)")
            }
            group.cancelAll()
        }
    }

    private static func command(_ job: BackupJob) throws -> Command {
        let runner = BackupRunner(host: "kestrel", settings: { nil }, volumes: EmptyVolumes())
        return try runner.command(job, BackupSettings(BackupSpec(target: .directory("/mnt")), estate: "tern"))
    }

    @Test(arguments: [
        restore(into: "../x"), restore(into: ""), restore(into: "..", path: "a"), restore(into: "a/b", path: "a"),
        restore(path: "../a"), restore(path: ""), restore(path: "a//b"),
        // A slash with an accent, and one behind a sign that joins what follows it.
        restore(path: "../\u{301}a"), restore(path: "a\u{600}/../b"),
        restore(BackupItem(.volume, "../pages")), restore(BackupItem(.volume, "pages@../merlin")),
        restore(BackupItem(.database, "forum"), into: "--tee=x"), restore(pages, backup("--help", "/x")),
        restore(pages, backup("4f0b", "/x/..")), restore(pages, backup("", "/x")),
        .save(BackupItem(.volume, "../../etc")), .save(BackupItem(.database, "../../etc")),
        .prove(BackupItem(.volume, "..")), .check(part: .max), .check(part: -1),
    ])
    func `a host rejects a job with path traversal or an out-of-range argument`(job: BackupJob) throws {
        let failure = #expect(throws: Planning.Failure.self) { try Self.command(job) }
        #expect(failure?.kind == .invalid)
        #expect(failure?.host == "kestrel")
    }

    @Test(arguments: [
        restore(), restore(into: "2026-12-16-last week.csv", path: "sim/last week.csv"),
        restore(BackupItem(.volume, "pages@merlin"), into: "pages"),
        restore(BackupItem(.database, "old forum"), backup("4f0b", "/old forum.sql"), into: "old forum_2026_12_16"),
        restore(BackupItem(.certificates), into: ""), restore(BackupItem(.registry), into: ""),
        .save(BackupItem(.volume, "pages@merlin")), .save(BackupItem(.database, "-old/forum")), .check(part: 29), .tidy,
    ])
    func `valid manual and scheduled jobs are accepted`(job: BackupJob) throws {
        _ = try Self.command(job)
    }

    @Test func `a backup request dated in the future is clamped to the present`() async throws {
        let controller = BackupController(
            runner: BackupRunner(
                host: "kestrel",
                settings: { nil },
                logs: "/nonexistent",
                volumes: EmptyVolumes()
            ),
            dependencies: BackupController.Dependencies(
                leader: LeaderTask { false },
                isWriter: { false },

                services: { nil },

                others: { [] },
                start: { _, _ in }
            )
        )
        let wish = HostBackups.BackupRequest(item: BackupItem(.users), since: .distantFuture)
        await controller.wish([wish], refreshing: BackupRefresh.all)
        let wishes = await controller.own().wishes
        #expect(wishes.count == 1)
        #expect(wishes.allSatisfy { $0.since <= Date() })
    }
}
