import EngineTypes
import Estate
import FoundationEssentials
import Planning
import Testing

@testable import Systems

/// Times are seconds after noon, when no nightly backup is due.
@Suite struct BackupRetryTests {
    private let noon = Date(timeIntervalSince1970: 1_797_595_200)
    private let pages = BackupItem(.volume, "pages")
    private let settings = BackupSettings(BackupSpec(target: .directory("/mnt/nas"), drill: nil), estate: "tern")

    private func attempt(on host: String, _ span: ClosedRange<Int>, status: Int?, _ output: String = "") throws
        -> BackupRecord
    {
        let base = Int(noon.timeIntervalSince1970)
        let head = #"JOB \#(base + span.lowerBound) {"save":{"_0":"volume/pages"}}"#
        let end = status.map { "END \(base + span.upperBound) \($0)" } ?? ""
        return try #require(BackupRecord(log: "\(head)\n\(output)\n\(end)", host: host, isAlive: true))
    }

    private func snapshot(at seconds: Int, tag: String = "volume/pages") -> Restic.Snapshot {
        Restic.Snapshot(id: "\(seconds)", time: noon + Double(seconds), paths: [], tags: [tag])
    }

    private func partial(at seconds: Int) -> [Restic.Snapshot] {
        [snapshot(at: seconds), snapshot(at: seconds + 1, tag: "partial-\(seconds)")]
    }

    /// Host `a` has less to do than `b`. The last complete backup is five hours old at noon.
    private func estate(_ records: [BackupRecord], snapshots: [Restic.Snapshot] = []) -> EstateBackups {
        let listing = HostBackups.RepositoryListing(at: noon, snapshots: snapshots + [snapshot(at: -18000)])
        let hosts = ["a", "b"].enumerated().map { burden, name in
            HostBackups(
                host: name,
                offers: [pages],
                burden: burden,
                records: records.filter { $0.host == name },
                listing: listing
            )
        }
        return EstateBackups(hosts: hosts, settings: settings)
    }

    @Test func `a base backup is tested on the member whose log reaches back to it, although a new one has less to do`()
    {
        let base = BackupItem(.postgresBase)
        let settings = BackupSettings(BackupSpec(target: .directory("/mnt/nas")), estate: "tern")
        let listing = HostBackups.RepositoryListing(at: noon, snapshots: [snapshot(at: 0, tag: base.rawValue)])
        let hosts = [("new", 0, 30.0), ("old", 1, -900)].map { name, burden, logStart in
            var host = HostBackups(host: name, offers: [base], burden: burden, listing: listing)
            host.postgresChanges = noon + logStart
            return host
        }
        let jobs = BackupSchedule(settings: settings).next(
            EstateBackups(hosts: hosts, settings: settings),
            now: noon + 60
        )
        #expect(jobs == [.init(host: "old", job: .prove(base))])
    }

    private func savers(_ estate: EstateBackups, at seconds: Double) -> [String] {
        BackupSchedule(settings: settings).next(estate, now: noon + seconds).map(\.host)
    }

    @Test(arguments: [1, 3])
    func `another host retries a failed or partial backup although an earlier one exists`(status: Int) throws {
        let failed = estate([try attempt(on: "a", 0...10, status: status)])
        #expect(savers(failed, at: 129).isEmpty)
        #expect(savers(failed, at: 130) == ["b"])
    }

    @Test func `hosts that have all failed take turns, a quarter of an hour after the last one ended`() throws {
        let failed = estate([try attempt(on: "b", 0...10, status: 1), try attempt(on: "a", 200...800, status: 1)])
        #expect(savers(failed, at: 1699).isEmpty)
        #expect(savers(failed, at: 1700) == ["b"])
    }

    @Test func `a failure is over once the repository has a later backup`() throws {
        let repaired = estate([try attempt(on: "a", 0...10, status: 1)], snapshots: [snapshot(at: 200)])
        #expect(repaired.problems(now: noon + 2000).isEmpty)
        #expect(savers(repaired, at: 2000).isEmpty)
    }

    @Test func `missing data is a problem only while the host that missed it still lists it`() throws {
        var failed = estate([try attempt(on: "a", 0...10, status: BackupCommands.Status.missing)])
        #expect(failed.problems(now: noon + 20).count == 1)
        failed.hosts[0].offers = []
        #expect(failed.problems(now: noon + 20).isEmpty)
        #expect(savers(failed, at: 130) == ["b"])
    }

    @Test func `a partial backup of a lost host is reported and retried`() {
        let left = estate([], snapshots: partial(at: 0))
        #expect(
            left.problems(now: noon) == [
                "the newest backup of volume/pages is partial; the last good backup is from 5 h ago"
            ]
        )
        #expect(savers(left, at: 120) == ["a"])
    }

    @Test func `a partial backup without its mark does not count as saved`() throws {
        let unmarked = estate([try attempt(on: "a", 0...10, status: 3)], snapshots: [snapshot(at: 1)])
        #expect(unmarked.saved(pages) == noon - 18000)
    }

    @Test func `the pause grows while backups stay partial`() throws {
        let records = [try attempt(on: "a", 20...25, status: 3), try attempt(on: "b", 30...40, status: 3)]
        let stuck = estate(records, snapshots: [0, 10, 20, 30].flatMap(partial))
        #expect(savers(stuck, at: 3639).isEmpty)
        #expect(savers(stuck, at: 3640) == ["a"])
    }

    @Test func `a restore of a partial backup names the last complete one`() {
        let catalog = BackupCatalog(partial(at: 60) + [snapshot(at: 0)])
        let warnings = catalog.backups.map {
            catalog.warning(for: BackupRestore(item: pages, snapshot: $0, into: "copy"))
        }
        #expect(warnings.map { $0?.contains("`--at 2026-12-18T12:00:00Z`") } == [true, nil])
    }

    @Test func `a failure shows its cause and the last good backup`() throws {
        let output = "ssh: Connection refused\nFatal: EOF\nIs there a repository at the following location?"
        let problems = estate([try attempt(on: "a", 0...10, status: 1, output)]).problems(now: noon)
        #expect(
            problems == [
                "backing up volume/pages failed on a: ssh: Connection refused; Fatal: EOF; the last good backup is from 5 h ago"
            ]
        )
    }

    @Test func `an inconsistent backup is a problem until the next consistent one`() throws {
        let event = #"{"event":{"_0":{"inconsistency":{"_0":"\#(BackupRecord.changingWarning)"}}}}"#
        let torn = try attempt(on: "a", 0...10, status: 0, event)
        let whole = try attempt(on: "b", 20...30, status: 0)
        #expect(estate([torn]).problems(now: noon) == ["backup of volume/pages: \(BackupRecord.changingWarning)"])
        #expect(estate([torn]).warnings.isEmpty && estate([torn, whole]).problems(now: noon).isEmpty)
    }

    @Test func `a warning is no problem, and lasts until the next complete backup`() throws {
        let warned = try attempt(on: "a", 0...10, status: 0, "warning: something was left out")
        #expect(estate([warned]).warnings == ["backup of volume/pages: something was left out"])
        #expect(estate([warned]).problems(now: noon).isEmpty)
        #expect(estate([warned, try attempt(on: "b", 20...30, status: 0)]).warnings.isEmpty)
    }

    @Test func `a lock is named only while the job waits for it`() throws {
        let wait = "lock: waiting for lock 7308b3b5"
        let waiting = try attempt(on: "a", 0...0, status: nil, wait)
        #expect(estate([waiting]).warnings == ["backing up volume/pages on a is waiting for lock 7308b3b5"])
        #expect(try attempt(on: "a", 0...0, status: nil, "\(wait)\nlock: no longer waiting").lockWait == nil)
    }

    @Test(arguments: [
        ("/srv/trivet/volumes/files/repo", true), ("/srv/./trivet//repo", true), ("/srv/trivet-nas", false),
        ("rest:http://10.0.0.2:8000/trivet", true), ("s3:https://S3.tern.example/bucket", true),
        ("sftp:box@localhost:/trivet", true), ("sftp:box@backup.example:/srv/trivet", false),
    ])
    func `a repository inside the estate is accepted with a warning`(target: String, isInside: Bool) {
        let text = """
            estate: tern
            hosts: { kestrel: { ssh: local, address: 10.0.0.2 } }
            stacks: { store: { compose: store.yaml, routes: { s3.tern.example: "minio:9000" } } }
            backup: \(target)
            """
        let reading = EstateReader.read(text, file: "trivet.yaml")
        #expect(reading.faults == [])
        #expect(reading.notes.contains { $0.text.contains("would not survive") } == isInside)
    }
}
