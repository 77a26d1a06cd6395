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
        let shelf = HostBackups.RepositoryListing(at: Self.night, snapshots: saved.map { snapshot($0, $1) })
        let chores = [BackupJob.tidy, .check(part: 1), .prove(Self.forum), .prove(Self.pages)].compactMap { job in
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
                    records: records.filter { $0.host == name } + (name == "a" ? chores : []),
                    shelf: name == "b" ? shelf : nil
                )
            },
            settings: schedule.settings
        )
    }

    @Test func `what restic says last is read without its JSON`() {
        let end = #"{"message_type":"exit_error","code":1,"message":"Fatal: unable to open repository"}"#
        #expect(Restic.words("Permission denied\n\(end)") == "Permission denied\nFatal: unable to open repository")
    }

    @Test func `what was never saved is saved at once, by the host with the least to do`() {
        let orders = schedule.next(estate(saved: [Self.pages: Self.night]), now: Self.night)
        #expect(orders == [.init(host: "a", job: .save(Self.forum))])
    }

    @Test func `a day's backup begins at half past two, a database's as often as the estate says`() {
        let before = estate(saved: [Self.pages: Self.night - 80_000, Self.forum: Self.night])
        #expect(schedule.next(before, now: Self.night).isEmpty)
        #expect(schedule.next(before, now: Self.night + 1200) == [.init(host: "a", job: .save(Self.pages))])
        let hourly = estate(saved: [Self.pages: Self.night, Self.forum: Self.night - 3600])
        #expect(schedule.next(hourly, now: Self.night) == [.init(host: "a", job: .save(Self.forum))])
    }

    @Test func `the hosts' own clocks say when the night is`() {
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

    @Test func `what failed is tried again after two minutes, and at once when somebody wants it`() throws {
        let failed = try record(Self.forum, Self.night, "mariadb-dump: gone\nEND 1797560005 90")
        var estate = estate(saved: [Self.pages: Self.night], records: [failed])
        #expect(schedule.next(estate, now: Self.night + 124).isEmpty)
        #expect(schedule.next(estate, now: Self.night + 125).count == 1)
        #expect(estate.problems(now: Self.night).first?.contains("backing up db/forum failed on a") == true)
        estate.hosts[1].wishes = [.init(item: Self.forum, since: Self.night + 60)]
        #expect(schedule.next(estate, now: Self.night + 61).count == 1)
    }

    @Test func `what was saved is restored each month to try it, when nothing else is to be done`() {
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

    @Test func `new hosts leave the repository to restores before they tidy it`() throws {
        for (hours, job) in [(1.0, BackupJob.prove(Self.forum)), (7, .tidy)] {
            let now = Self.night + hours * 3600
            var new = estate(saved: [Self.pages: now, Self.forum: now])
            new.hosts[0].records = [try record(Self.forum, Self.night, "END 1797560005 0")]
            #expect(schedule.next(new, now: now).map(\.job) == [job])
        }
    }

    @Test func `what a host that died was tidying is tidied by another within minutes`() throws {
        var cut = estate(saved: [Self.pages: Self.night, Self.forum: Self.night])
        let log = #"JOB \#(Int(Self.night.timeIntervalSince1970)) {"tidy":{}}"#
        cut.hosts[0].records.removeAll { $0.job == .tidy }
        cut.hosts[0].records.append(try #require(BackupRecord(log: log, host: "a", isAlive: false)))
        #expect(schedule.next(cut, now: Self.night + 200).isEmpty)
        #expect(schedule.next(cut, now: Self.night + 250).map(\.job) == [.tidy])
    }

    @Test func `nothing is restored to try it where the drill is off`() {
        let saved = estate(saved: [Self.pages: Self.night, Self.forum: Self.night])
        var untried = saved
        untried.hosts[0].records.removeAll { $0.job.item != nil }
        #expect(schedule.next(untried, now: Self.night).count == 1)
        let calm = BackupSchedule(
            settings: BackupSettings(BackupSpec(target: .directory("/mnt/nas"), drill: nil), estate: "tern")
        )
        #expect(calm.next(untried, now: Self.night).isEmpty)
    }

    @Test func `what could not be tried, with the target away, is tried within the hour`() throws {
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

    @Test func `a database that did not come back as it was is tried again the next day`() throws {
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

    @Test func `nothing is begun while the repository cannot be read`() {
        var away = estate(saved: [:])
        away.hosts[1].shelf?.problem = "ssh: no route to host"
        #expect(schedule.next(away, now: Self.night).isEmpty)
        #expect(
            away.problems(now: Self.night) == [
                "the backups at /mnt/nas cannot be read, see `trivet backup init`: ssh: no route to host"
            ]
        )
    }

    @Test func `before the repository is made there is one thing to do, and no error`() throws {
        let shelf = HostBackups.RepositoryListing(
            at: Self.night,
            snapshots: [],
            problem: "Fatal: unable to open repository: EOF"
        )
        var new = EstateBackups(hosts: [HostBackups(host: "a", shelf: shelf)], settings: schedule.settings)
        #expect(new.problems(now: Self.night) == ["backups are not set up yet: run `trivet backup init`"])
        new.hosts[0].records = [try record(Self.forum, Self.night - 600, "END 1797559500 0")]
        #expect(!new.awaitsSetup)
        #expect(new.problems(now: Self.night).first?.contains("unable to open") == true)
    }

    @Test func `what a host says of an old place counts no more when the repository was read`() throws {
        let saved = try record(Self.forum, Self.night - 600, "END 1797559500 0")
        #expect(estate(saved: [:], records: [saved]).saved(Self.forum) == nil)
        let later = try record(Self.forum, Self.night + 10, "END 1797560020 0")
        #expect(estate(saved: [:], records: [later]).saved(Self.forum) == Self.night + 10)
    }

    @Test func `damage is looked at until it is repaired`() {
        var damaged = estate(saved: [Self.pages: Self.night + 86400, Self.forum: Self.night + 86400])
        for index in damaged.hosts[0].records.indices where damaged.hosts[0].records[index].isCheck {
            damaged.hosts[0].records[index].status = 1
        }
        #expect(schedule.next(damaged, now: Self.night + 86400) == [.init(host: "a", job: .check(part: 1))])
    }

    @Test func `what is two hours behind is late`() {
        let late = estate(saved: [Self.pages: Self.night - 100_000, Self.forum: Self.night])
        #expect(late.problems(now: Self.night) == ["volume/site_pages was last backed up 27 h ago"])
    }
}

@Suite struct BackupRecordTests {
    private static let head = #"JOB 1797560000 {"save":{"_0":"volume/site_pages"}}"#

    @Test func `a log tells how far a backup is, and what it came to`() throws {
        let status = #"{"message_type":"status","percent_done":0.43,"total_files":9}"#
        let running = try #require(BackupRecord(log: "\(Self.head)\n\(status)\n", host: "a", isAlive: true))
        #expect(running.isRunning)
        #expect(running.share == 0.43)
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
    func `what went wrong is said in the engine's words`(rest: String, problem: String?) {
        #expect(BackupRecord(log: "\(Self.head)\n\(rest)", host: "a", isAlive: false)?.problem == problem)
    }

    /// Who broke into MariaDB could put a link where root writes.
    @Test func `beside MariaDB's files only its own user writes while changes are restored`() throws {
        let snapshot = Restic.Snapshot(id: "4f0b", time: Date(timeIntervalSince1970: 1), paths: [], tags: [])
        let restore = BackupRestore(
            item: BackupItem(.database, "forum"),
            snapshot: snapshot,
            into: "forum_then",
            until: Date(timeIntervalSince1970: 2)
        )
        let script = BackupCommands.restoreDatabase(restore).arguments.joined(separator: "\n")
        #expect(script.contains("own() { setpriv --reuid=mysql --regid=mysql --clear-groups"))
        let writes = script.split(separator: "\n").filter { line in
            ["cp -- ", "tee $changes", "chown "].contains { line.contains($0) }
        }
        #expect(writes.count == 2, "\(writes)")
        #expect(writes.allSatisfy { $0.contains("own cp") || $0.contains("own tee") }, "\(writes)")
    }

    @Test func `a name means a database or a volume, and a whole name one of them`() {
        let items = ["db/forum", "volume/forum", "volume/site_pages"].compactMap(BackupItem.init)
        #expect(BackupItem.named("site_pages", among: items).map(\.rawValue) == ["volume/site_pages"])
        #expect(BackupItem.named("forum", among: items).count == 2)
        #expect(BackupItem.named("db/forum", among: items).count == 1)
    }
}
