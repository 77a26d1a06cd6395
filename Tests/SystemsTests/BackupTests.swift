import Engines
import Estate
import FoundationEssentials
import Planning
import Testing

@testable import Systems

@Suite struct BackupScheduleTests {
    private static let night = Date(timeIntervalSince1970: 1_797_560_000)  // 2026-12-18 02:13:20
    private static let forum = BackupItem(.database, "forum")
    private static let pages = BackupItem(.volume, "site_pages")
    private let schedule = BackupSchedule(
        settings: BackupSettings(BackupSpec(target: .directory("/mnt/nas"), databaseEvery: 3600), estate: "tern")
    )

    private func snapshot(_ item: BackupItem, _ time: Date) -> Restic.Snapshot {
        Restic.Snapshot(id: "1", time: time, paths: [], tags: ["\(item)"])
    }

    private func record(_ item: BackupItem, _ began: Date, _ end: String, host: String = "a") throws -> BackupRecord {
        let job = String(decoding: try JSONEncoder().encode(BackupJob.save(item)), as: UTF8.self)
        let log = "JOB \(Int(began.timeIntervalSince1970)) \(job)\n\(end)"
        return try #require(BackupRecord(log: log, host: host, isAlive: true))
    }

    /// Three hosts: `a` has little else to do, `b` leads the Swarm, `c` is the writer. All has been saved and looked after.
    private func estate(saved: [BackupItem: Date], records: [BackupRecord] = []) -> EstateBackups {
        let listing = HostBackups.RepositoryListing(at: Self.night, snapshots: saved.map { snapshot($0, $1) })
        let maintenance = [BackupJob.tidy, .check(part: 1), .prove(Self.forum), .prove(Self.pages)].compactMap { job in
            let text = String(decoding: (try? JSONEncoder().encode(job)) ?? Data(), as: UTF8.self)
            let end = Int(Self.night.timeIntervalSince1970)
            return BackupRecord(log: "JOB \(end) \(text)\nEND \(end) 0", host: "a", isAlive: false)
        }
        return EstateBackups(
            hosts: ["a", "b", "c"].enumerated().map { index, name in
                HostBackups(
                    host: name,
                    offers: [Self.forum, Self.pages],
                    burden: index,
                    records: records.filter { $0.host == name } + (name == "a" ? maintenance : []),
                    listing: name == "b" ? listing : nil
                )
            },
            settings: schedule.settings
        )
    }

    @Test func `restic's final error message is extracted from its JSON`() {
        let end = #"{"message_type":"exit_error","code":1,"message":"Fatal: unable to open repository"}"#
        #expect(Restic.words("Permission denied\n\(end)") == "Permission denied\nFatal: unable to open repository")
    }

    @Test func `an item without a backup is backed up at once by the least busy host`() {
        let assignments = schedule.next(estate(saved: [Self.pages: Self.night]), now: Self.night)
        #expect(assignments == [.init(host: "a", job: .save(Self.forum))])
    }

    @Test func `daily backups start at half past two, and database backups follow their interval`() {
        let before = estate(saved: [Self.pages: Self.night - 80_000, Self.forum: Self.night])
        #expect(schedule.next(before, now: Self.night).isEmpty)
        #expect(schedule.next(before, now: Self.night + 1200) == [.init(host: "a", job: .save(Self.pages))])
        let hourly = estate(saved: [Self.pages: Self.night, Self.forum: Self.night - 3600])
        #expect(schedule.next(hourly, now: Self.night) == [.init(host: "a", job: .save(Self.forum))])
    }

    @Test func `the nightly backup follows the hosts' time zone`() {
        let berlin = BackupSchedule(settings: schedule.settings, zone: .fixed(3600))
        #expect(berlin.slot(Self.pages, now: Self.night).timeIntervalSince1970 == 1_797_557_400)
    }

    @Test func `the night in which half past two comes twice has one backup`() {
        let zone = ZoneRules { $0 < 1_792_890_000 ? 7200 : 3600 }
        let morning = Date(timeIntervalSince1970: 1_792_900_000)
        let slot = BackupSchedule(settings: schedule.settings, zone: zone).slot(Self.pages, now: morning)
        #expect(slot.timeIntervalSince1970 == 1_792_888_200)
    }

    @Test func `a host that is busy is waited for`() throws {
        let running = try record(Self.pages, Self.night, "")
        #expect(running.isRunning)
        #expect(schedule.next(estate(saved: [:], records: [running]), now: Self.night).isEmpty)
    }

    @Test func `a backup of a host that is gone is begun by another`() {
        var left = estate(saved: [Self.pages: Self.night])
        left.hosts.removeFirst()
        #expect(schedule.next(left, now: Self.night) == [.init(host: "b", job: .save(Self.forum))])
    }

    @Test func `a failed backup is retried after two minutes, or at once on request`() throws {
        let failed = try record(Self.forum, Self.night, "mariadb-dump: gone\nEND 1797560005 90")
        var estate = estate(saved: [Self.pages: Self.night], records: [failed])
        #expect(schedule.next(estate, now: Self.night + 124).isEmpty)
        #expect(schedule.next(estate, now: Self.night + 125).count == 1)
        #expect(estate.problems(now: Self.night).first?.contains("backing up db/forum failed on a") == true)
        estate.hosts[1].wishes = [.init(item: Self.forum, since: Self.night + 60)]
        #expect(schedule.next(estate, now: Self.night + 61).count == 1)
    }

    @Test func `a monthly restore test runs when no other job is due`() {
        let saved = [Self.pages: Self.night + 28 * 86400, Self.forum: Self.night + 28 * 86400]
        var later = estate(saved: saved)
        later.hosts[0].records.removeAll { $0.job.item == nil }
        let now = Self.night + 28 * 86400 + 60
        #expect(schedule.next(later, now: now) == [.init(host: "a", job: .tidy)])
        later.hosts[0].records += estate(saved: [:]).records.filter { $0.job.item == nil }.map { record in
            var record = record
            record.began = now
            return record
        }
        #expect(schedule.next(later, now: now) == [.init(host: "a", job: .prove(Self.forum))])
    }

    @Test func `new hosts delay pruning so that restores can run first`() throws {
        for (hours, job) in [(1.0, BackupJob.prove(Self.forum)), (7, .tidy)] {
            let now = Self.night + hours * 3600
            var new = estate(saved: [Self.pages: now, Self.forum: now])
            new.hosts[0].records = [try record(Self.forum, Self.night, "END 1797560005 0")]
            #expect(schedule.next(new, now: now).map(\.job) == [job])
        }
    }

    @Test func `pruning that a host's death interrupted is retried within minutes`() throws {
        var cut = estate(saved: [Self.pages: Self.night, Self.forum: Self.night])
        let log = #"JOB \#(Int(Self.night.timeIntervalSince1970)) {"tidy":{}}"#
        cut.hosts[0].records.removeAll { $0.job == .tidy }
        cut.hosts[0].records.append(try #require(BackupRecord(log: log, host: "a", isAlive: false)))
        #expect(schedule.next(cut, now: Self.night + 200).isEmpty)
        #expect(schedule.next(cut, now: Self.night + 250).map(\.job) == [.tidy])
    }

    @Test func `no restore test runs when the drill is off`() {
        let saved = estate(saved: [Self.pages: Self.night, Self.forum: Self.night])
        var untried = saved
        untried.hosts[0].records.removeAll { $0.job.item != nil }
        #expect(schedule.next(untried, now: Self.night).count == 1)
        let calm = BackupSchedule(
            settings: BackupSettings(BackupSpec(target: .directory("/mnt/nas"), drill: nil), estate: "tern")
        )
        #expect(calm.next(untried, now: Self.night).isEmpty)
    }

    @Test func `a restore test that could not reach the target is retried after an hour`() throws {
        var later = estate(saved: [Self.pages: Self.night + 3600, Self.forum: Self.night + 3600])
        later.hosts[0].records = try later.hosts[0].records.map { record in
            guard record.job == .prove(Self.forum) else { return record }
            let log =
                "JOB \(Int(Self.night.timeIntervalSince1970)) {\"prove\":{\"_0\":\"db/forum\"}}\nFatal: gone\nEND 1797560009 97"
            return try #require(BackupRecord(log: log, host: "a", isAlive: false))
        }
        #expect(schedule.next(later, now: Self.night + 3500).isEmpty)
        #expect(schedule.next(later, now: Self.night + 3601).map(\.job) == [.prove(Self.forum)])
    }

    @Test func `a database's failed restore test is repeated the next day`() throws {
        let words = "12 rows restored, 5000 in the previous test"
        var later = estate(saved: [Self.pages: Self.night + 86400, Self.forum: Self.night + 86400])
        later.hosts[0].records = try later.hosts[0].records.map { record in
            guard record.job == .prove(Self.forum) else { return record }
            let log = "JOB 1797560000 {\"prove\":{\"_0\":\"db/forum\",\"rows\":5000}}\n\(words)\nEND 1797560009 93"
            return try #require(BackupRecord(log: log, host: "a", isAlive: false))
        }
        #expect(later.problems(now: Self.night) == ["the backup of db/forum could not be restored: \(words)"])
        #expect(schedule.next(later, now: Self.night + 7200).isEmpty)
        for index in later.hosts[0].records.indices where later.hosts[0].records[index].job.item == nil {
            later.hosts[0].records[index].began += 86400
        }
        #expect(
            schedule.next(later, now: Self.night + 86500) == [.init(host: "a", job: .prove(Self.forum, rows: 12))]
        )
    }

    @Test func `no job starts while the repository cannot be read`() {
        var away = estate(saved: [:])
        away.hosts[1].listing?.problem = "ssh: no route to host"
        #expect(schedule.next(away, now: Self.night).isEmpty)
        #expect(
            away.problems(now: Self.night) == [
                "the backups at /mnt/nas cannot be read, see `trivet backup init`: ssh: no route to host"
            ]
        )
    }

    @Test func `a repository that was never created suggests backup init instead of showing an error`() throws {
        let listing = HostBackups.RepositoryListing(
            at: Self.night,
            snapshots: [],
            problem: "Fatal: unable to open repository: EOF"
        )
        var new = EstateBackups(hosts: [HostBackups(host: "a", listing: listing)], settings: schedule.settings)
        #expect(new.problems(now: Self.night) == ["backups are not set up yet: run `trivet backup init`"])
        new.hosts[0].records = [try record(Self.forum, Self.night - 600, "END 1797559500 0")]
        #expect(!new.awaitsSetup)
        #expect(new.problems(now: Self.night).first?.contains("unable to open") == true)
    }

    @Test func `a host's backup record is ignored if a later repository listing lacks the backup`() throws {
        let saved = try record(Self.forum, Self.night - 600, "END 1797559500 0")
        #expect(estate(saved: [:], records: [saved]).saved(Self.forum) == nil)
        let later = try record(Self.forum, Self.night + 10, "END 1797560020 0")
        #expect(estate(saved: [:], records: [later]).saved(Self.forum) == Self.night + 10)
    }

    @Test func `a failed repository check is repeated for the same part`() {
        var damaged = estate(saved: [Self.pages: Self.night + 86400, Self.forum: Self.night + 86400])
        for index in damaged.hosts[0].records.indices where damaged.hosts[0].records[index].isCheck {
            damaged.hosts[0].records[index].status = 1
        }
        #expect(schedule.next(damaged, now: Self.night + 86400) == [.init(host: "a", job: .check(part: 1))])
    }

    @Test func `a backup that is over two hours late is a problem`() {
        let late = estate(saved: [Self.pages: Self.night - 100_000, Self.forum: Self.night])
        #expect(late.problems(now: Self.night) == ["volume/site_pages was last backed up 27 h ago"])
    }
}

@Suite struct BackupRecordTests {
    private static let head = #"JOB 1797560000 {"save":{"_0":"volume/site_pages"}}"#

    @Test func `a backup's progress and result are parsed from its log`() throws {
        let status = #"{"message_type":"status","percent_done":0.43,"total_files":9}"#
        let running = try #require(BackupRecord(log: "\(Self.head)\n\(status)\n", host: "a", isAlive: true))
        #expect(running.isRunning)
        #expect(running.progress == 0.43)
        #expect(running.problem == nil)
        let summary = #"{"message_type":"summary","files_new":2,"data_added":1413,"total_bytes_processed":4096}"#
        let log = "\(Self.head)\n\(status)\n\(summary)\n\nEND 1797560009 0\n"
        let ended = try #require(BackupRecord(log: log, host: "a", isAlive: false))
        #expect(ended.read == 4096)
        #expect(ended.added == 1413)
        #expect(ended.problem == nil)
        #expect(!ended.isRunning)
    }

    @Test(arguments: [
        ("", "the job was interrupted"), ("END 1797560009 90", "the dump was incomplete, so nothing was saved"),
        ("END 1797560009 3", "some files could not be read"),
        (
            #"{"message_type":"error","error":{"Op":"open","Path":"/a","Err":13},"item":"/a"}"# + "\nEND 1797560009 3",
            "some files could not be read\n/a: error 13"
        ),
        (
            #"{"message_type":"error","error":{"Op":"lstat","Path":"/a","Err":2},"item":"/a"}"# + "\nEND 1797560009 3",
            nil
        ),
        ("Fatal: no\nEND 1797560009 1", "Fatal: no"),
        (
            #"{"message_type":"exit_error","code":12,"message":"wrong password"}"# + "\nEND 1797560009 12",
            "wrong password"
        ),
    ])
    func `a failed job's error message is parsed from its log`(rest: String, problem: String?) {
        #expect(BackupRecord(log: "\(Self.head)\n\(rest)", host: "a", isAlive: false)?.problem == problem)
    }

    private static func line(_ event: BackupEvent) throws -> String {
        #"{"event":{"_0":\#(String(decoding: try JSONEncoder().encode(event), as: UTF8.self))}}"#
    }

    @Test func `a log of events gives the same record as the text that earlier versions stored`() throws {
        let stored = [
            "moment: 7", "warning: a view", "lock: waiting for 1", "stage: loaded all", "amount: 2 GiB", "hm",
        ]
        let events: [BackupEvent] = [
            .moment(7), .warning("a view"), .lockWait("waiting for 1"), .stage(DumpStage(name: "loaded", text: "all")),
            .amount("2 GiB"), .output("hm"),
        ]
        let records = [stored, try events.map(Self.line)].map { lines in
            BackupRecord(log: ([Self.head] + lines).joined(separator: "\n"), host: "a", isAlive: true)
        }
        let record = try #require(records[0])
        #expect(records[1] == record)
        #expect(record.stage?.awaitsStop == true && record.amount == "2 GiB" && record.lockWait == "waiting for 1")
        #expect(record.warnings == ["a view"] && record.words == "hm")
    }

    @Test func `a program's output is not taken for a stage, and a long log keeps its warnings`() throws {
        let progress: [BackupEvent] = (0..<100).map { .amount("\($0) B") }
        let events: [BackupEvent] = [.warning("early")] + progress + [BackupEvent(printed: "stage: swapped")]
        let fault = #"{"faulted":{"_0":{"status":1,"words":"it broke"}}}"#
        let lines: [String] = [Self.head] + (try events.map(Self.line)) + [fault, "END 1797560009 1"]
        let record = try #require(BackupRecord(log: lines.joined(separator: "\n"), host: "a", isAlive: false))
        #expect(record.stage == nil)
        #expect(record.warnings == ["early"])
        #expect(record.problem == "stage: swapped\nit broke")
    }

    @Test func `much other output hides neither the rows nor the inconsistency`() throws {
        let noise: [BackupEvent] = (0..<30).flatMap { [BackupEvent.warning("view \($0)"), .output("9 rows restored")] }
        let events: [BackupEvent] = [.rows(3)] + noise + [.inconsistency("it changed")]
        let log: String = ([Self.head] + (try events.map(Self.line))).joined(separator: "\n")
        let record = try #require(BackupRecord(log: log, host: "a", isAlive: false))
        #expect(record.rows == 3)
        #expect(record.inconsistency == "it changed" && record.warnings?.first == "it changed")
    }

    @Test func `a short name matches databases and volumes, and a qualified name matches one item`() {
        let items = ["db/forum", "volume/forum", "volume/site_pages"].compactMap(BackupItem.init)
        #expect(BackupItem.named("site_pages", among: items).map(\.rawValue) == ["volume/site_pages"])
        #expect(BackupItem.named("forum", among: items).count == 2)
        #expect(BackupItem.named("db/forum", among: items).count == 1)
    }
}
