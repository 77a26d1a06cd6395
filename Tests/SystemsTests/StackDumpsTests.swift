import EngineTypes
import Escaping
import Estate
import FoundationEssentials
import Planning
import Testing

@testable import Systems

@Suite struct StackDumpsTests {
    private let settings = BackupSettings(BackupSpec(target: .directory("/mnt/nas")), estate: "tern")

    /// The output of ``DumpInventory/command`` for containers that each have one process and one port.
    private func inventory(_ containers: [(service: String, process: String, port: Int, mounts: String)])
        -> DumpInventory
    {
        var settings = self.settings
        settings.dumps = ["a_own": .postgres, "a_off": .off]
        var lines: [String] = []
        for (pid, container) in zip(100..., containers) {
            lines.append("container \(pid) \(container.service) \(container.mounts)")
            lines.append("   0: 00000000:\(String(container.port, radix: 16)) 00000000:0000 0A 00000000:00000000")
        }
        lines.append("      7 4026531836 mariadbd")
        for (pid, container) in zip(100..., containers) {
            lines += ["    \(pid) 40265\(pid) tini", "   1\(pid) 40265\(pid) \(container.process)"]
        }
        return DumpInventory(lines, settings: settings)
    }

    @Test func `servers are recognised by their processes, unless the estate file decides`() {
        let found = inventory([
            ("a_timescale", "postgres", 5433, "volume,"), ("a_mysql", "mysqld", 3306, ""), ("a_own", "own", 1, ""),
            ("a_off", "mariadbd", 3306, "volume,"), ("a_client", "mysqldump", 1, "volume,"),
            ("a_pooler", "pgbouncer", 5432, "tmpfs,"),
        ])
        #expect(found.items.map(\.rawValue) == ["dump/a_mysql", "dump/a_own", "dump/a_timescale"])
        #expect(found.undumped.isEmpty)
    }

    @Test func `a server with a volume and without a dump is named, with its remedy`() {
        var host = HostBackups(host: "a")
        host.undumped =
            inventory([("a_docs", "mongod", 27017, "volume,"), ("a_fork", "forked", 5432, "bind,")]).undumped
        let warnings = EstateBackups(hosts: [host], settings: settings).warnings
        #expect(
            warnings.map { $0.bytes(before: ",") } == ["a_docs seems to run MongoDB", "a_fork seems to run PostgreSQL"]
        )
        #expect(warnings.last?.contains("set the service to `postgres` or `off`") == true)
    }

    @Test(arguments: [BackupCommands.Status.untested, 1])
    func `a dump that does not load is a problem, and one that cannot be tested is a warning`(status: Int) throws {
        let item = BackupItem(.dump, "wiki_db")
        let job = String(decoding: try JSONEncoder().encode(BackupJob.prove(item)), as: UTF8.self)
        let record = try #require(BackupRecord(log: "JOB 1 \(job)\nEND 2 \(status)", host: "a", isAlive: false))
        let backups = EstateBackups(
            hosts: [HostBackups(host: "a", offers: [item], records: [record])],
            settings: settings
        )
        #expect(
            [backups.problems(now: record.began).count, backups.warnings.count] == (status == 1 ? [1, 0] : [0, 1])
        )
    }

    @Test func `the requests for dumps are sent before the others`() {
        let since = Date(timeIntervalSince1970: 1_000_000)
        let volume = HostBackups.BackupRequest(item: BackupItem(.volume, "wiki_db"), since: since)
        let dump = HostBackups.BackupRequest(item: BackupItem(.dump, "wiki_db"), since: since)
        #expect(HostBackups.BackupRequest.batches([volume, dump]) == [[dump], [volume]])
    }

    @Test func `the empty request that refreshes the lists of items reaches the other hosts`() {
        #expect(HostBackups.BackupRequest.batches([]).count == 1)
    }

    @Test func `a resumed database has two hours before its dump is late`() {
        let item = BackupItem(.dump, "wiki_db")
        let now = Date(timeIntervalSince1970: 1_000_000)
        let old = Restic.Snapshot(id: "1", time: Date(timeIntervalSince1970: 0), paths: [], tags: [item.rawValue])
        var host = HostBackups(host: "a", offers: [item])
        host.listing = HostBackups.RepositoryListing(at: now, snapshots: [old])
        host.offeredSince = [item.rawValue: now]
        let backups = EstateBackups(hosts: [host], settings: settings)
        #expect(backups.problems(now: now).isEmpty)
        #expect(backups.problems(now: now.addingTimeInterval(7201)).count == 1)
    }
}
