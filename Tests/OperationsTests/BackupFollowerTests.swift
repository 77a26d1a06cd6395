import Engines
import FoundationEssentials
import Planning
import Systems
import Testing

@testable import Operations

@Suite struct `Following backups` {
    private static let restore = BackupRestore(
        item: BackupItem(.database, "forum"),
        snapshot: Restic.Snapshot(id: "1", time: Date(timeIntervalSince1970: 0), paths: [], tags: []),
        into: "forum_copy"
    )

    private static func follower(
        _ estate: FakeEstate,
        stopping: @escaping @Sendable () -> Bool = { false }
    ) -> BackupFollower {
        BackupFollower(estate, time: ExecutionTests.stopwatch(), stopping: stopping) { estate.say($0) }
    }

    private static func restore(
        _ estate: FakeEstate,
        _ restores: [BackupRestore] = [restore],
        isAll: Bool = false,
        stopping: @escaping @Sendable () -> Bool = { false }
    ) async -> Failure? {
        let restorer = Restorer(follower(estate, stopping: stopping), isAll: isAll) { estate.say($0) }
        let hosts = [HostBackups(host: "a", offers: [BackupItem(.users)])]
        do { try await restorer.run(restores, on: hosts, first: "a") } catch {
            return (error as? Failures)?.all.first ?? Failure.of(error)
        }
        return nil
    }

    private static let told = ["a is restoring db/forum as forum_copy", "db/forum is restored as forum_copy in 90 s"]

    @Test func `a restore is followed to its end`() async {
        let estate = FakeEstate()
        #expect(await Self.restore(estate) == nil)
        #expect(estate.said == Self.told)
    }

    @Test(arguments: [FakeEstate.Trouble.answerIsLost, .requestIsLost])
    func `a restore starts only once although its request or response is lost`(trouble: FakeEstate.Trouble) async {
        let estate = FakeEstate { $0.troubles = [("POST /v1/backups/start", trouble)] }
        #expect(await Self.restore(estate) == nil)
        #expect(estate.now.heard.count { $0.contains("/v1/backups/start") } == 1)
        #expect(estate.said.last == Self.told.last)
    }

    @Test func `following a restore continues after a lost request`() async {
        let estate = FakeEstate()
        let failure = await Self.restore(estate) {
            let isFirst = !estate.now.jobs.isEmpty && estate.said.isEmpty
            if isFirst { estate.change { $0.troubles = [("GET /v1/backups", .requestIsLost)] } }
            return false
        }
        #expect(failure == nil)
        #expect(estate.said == ["a: the connection to the host was lost"] + Self.told)
    }

    @Test func `an existing target name is refused with two remedies`() async {
        let estate = FakeEstate { $0.volumes = ["forum_copy"] }
        let failure = Failure(
            .refused,
            "forum_copy already exists",
            host: "a",
            next: "choose another name with --as NAME; `trivet db replace forum forum_copy` puts it into place"
        )
        #expect(await Self.restore(estate) == failure)
        #expect(await Self.restore(estate, isAll: true) == nil)
        #expect(estate.said.last == "db/forum already exists and was skipped")
    }

    @Test func `after Ctrl-C a restore goes on, and what was not begun is named`() async {
        let estate = FakeEstate()
        var other = Self.restore
        (other.item, other.into) = (BackupItem(.database, "blog"), "blog_copy")
        let failure = await Self.restore(estate, [Self.restore, other]) { !estate.now.jobs.isEmpty }
        #expect(
            failure
                == Failure(
                    .interrupted,
                    "you stopped watching a, which is restoring db/forum as forum_copy; the job continues",
                    next: "run `trivet backup` to see its progress"
                )
        )
        #expect(estate.said == ["not started: db/blog; run the same command to restore the rest"])
    }

    @Test func `Ctrl-C while the host is busy begins nothing`() async {
        let estate = FakeEstate { $0.jobs["a"] = .init(job: .tidy, began: 1, looks: 99) }
        let failure = await Self.restore(estate) { !estate.said.isEmpty }
        #expect(estate.said == ["a: it is pruning the repository"])
        #expect(
            failure == Failure(.interrupted, "interrupted before restoring db/forum as forum_copy")
        )
    }

    @Test func `after Ctrl-C the hosts go on with a backup`() async {
        let wish = HostBackups.BackupRequest(
            item: BackupItem(.database, "forum"),
            since: Date(timeIntervalSince1970: 0)
        )
        let left = Failure(
            .interrupted,
            "you stopped watching the backup; the job continues",
            next: "run `trivet backup` to see its progress"
        )
        await #expect(throws: left) { _ = try await Self.follower(FakeEstate()) { true }.follow([wish]) }
    }

    @Test func `a backup is not given up while an earlier job keeps a host busy`() async {
        let item = BackupItem(.database, "forum")
        let estate = FakeEstate {
            $0.offers = [item]
            $0.jobs["a"] = .init(job: .tidy, began: 1, looks: 100_000)
        }
        let wish = HostBackups.BackupRequest(item: item, since: Date(timeIntervalSince1970: 100))
        let follower = Self.follower(estate) { (estate.now.jobs["a"]?.looks ?? 0) < 99_000 }
        let failure = await #expect(throws: Failure.self) { _ = try await follower.follow([wish]) }
        #expect(failure?.kind == .interrupted)
    }

    @Test func `a running dump shows its bytes, and the previous size as an estimate`() throws {
        let head = #"JOB 1 {"save":{"_0":"pg/forum"}}"#
        let status = #"{"message_type":"status","percent_done":0,"bytes_done":125829120}"#
        let record = try #require(BackupRecord(log: "\(head)\n\(status)", host: "a", isAlive: true))
        #expect(record.state() == "120 MiB read")
        #expect(record.state(expecting: 314_572_800) == "120 MiB of about 300 MiB read")
        #expect(record.state(expecting: 1000) == "120 MiB read")
    }

    @Test func `the pauses between polls grow with the time that has passed`() async throws {
        let time: Stopwatch = ExecutionTests.stopwatch()
        let pace: Stopwatch = time.startingFast()
        let start: Duration = time.now()
        try await pace.sleep(.seconds(1))
        let first: Duration = time.now() - start
        #expect(first == Duration.milliseconds(100))
        try await time.sleep(.seconds(60))
        let later: Duration = time.now()
        try await pace.sleep(.seconds(1))
        let last: Duration = time.now() - later
        #expect(last == Duration.seconds(1))
    }

    @Test func `a backup that nobody begins is given up after three minutes`() async {
        let item = BackupItem(.database, "forum")
        let estate = FakeEstate { $0.offers = [item] }
        let wish = HostBackups.BackupRequest(item: item, since: Date(timeIntervalSince1970: 0))
        let late = Failure(
            .timeout,
            "no host started the backup within three minutes",
            next: "run `trivet status` to see what is wrong"
        )
        await #expect(throws: late) { _ = try await Self.follower(estate).follow([wish]) }
        #expect(Set(estate.said) == ["0 of 1 backups finished"])
    }
}
