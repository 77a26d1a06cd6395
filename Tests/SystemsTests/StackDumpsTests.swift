import EngineTypes
import Estate
import FoundationEssentials
import Planning
import Testing

@testable import Systems

@Suite struct StackDumpsTests {
    private let settings = BackupSettings(BackupSpec(target: .directory("/mnt/nas")), estate: "tern")

    @Test func `servers are recognised by the last part of the image's name, unless the estate file decides`() {
        var settings = self.settings
        settings.dumps = ["a_own": .postgres, "a_off": .off]
        let lines = [
            "1 a_maria registry.internal:5000/x/mariadb:10.3@sha256:ab", "2 a_vector pgvector/pgvector@sha256:ab",
            "3 a_own own:1", "4 a_off mysql", "5 a_router mysql/router:8", "6 a_metrics postgres-exporter",
        ]
        let found = StackDumps.candidates(in: lines, settings: settings)
        let names: [String] = found.map(\.item.rawValue)
        #expect(names == ["dump/a_maria", "dump/a_vector", "dump/a_own"])
    }

    @Test func `a container that runs only a client is not a server`() {
        #expect(StackDumps.hasServer(among: ["PID   COMMAND", "17    mysqld"]))
        #expect(!StackDumps.hasServer(among: ["PID   COMMAND", "17    mysqldump"]))
    }

    @Test func `older versions receive everything except dumps`() throws {
        func report(_ items: [BackupItem]) throws -> EstateBackups {
            var host = HostBackups(host: "a", offers: items)
            for item in items {
                let job = String(decoding: try JSONEncoder().encode(BackupJob.save(item)), as: UTF8.self)
                let record = try #require(BackupRecord(log: "JOB 1 \(job)", host: "a", isAlive: true))
                host.records.append(record)
                host.wishes.append(HostBackups.BackupRequest(item: item, since: record.began))
            }
            return EstateBackups(hosts: [host], settings: settings)
        }
        let old = try report([BackupItem(.volume, "wiki_db")])
        let new = try report([BackupItem(.dump, "wiki_db"), BackupItem(.volume, "wiki_db")])
        let batches = HostBackups.BackupRequest.batches(new.hosts[0].wishes)
        #expect(new.withoutDumps == old)
        #expect(batches.count == 2)
        #expect(batches.first == old.hosts[0].wishes)
    }

    @Test func `the empty request that refreshes the lists of items reaches the other hosts`() {
        #expect(HostBackups.BackupRequest.batches([]).count == 1)
    }

    @Test func `a resumed database has two hours before its dump is late`() {
        let item = BackupItem(.dump, "wiki_db")
        let now = Date(timeIntervalSince1970: 1_000_000)
        let old = Restic.Snapshot(id: "1", time: Date(timeIntervalSince1970: 0), paths: [], tags: [item.rawValue])
        var host = HostBackups(host: "a", offers: [item])
        host.shelf = HostBackups.RepositoryListing(at: now, snapshots: [old])
        host.offeredSince = [item.rawValue: now]
        let backups = EstateBackups(hosts: [host], settings: settings)
        #expect(backups.problems(now: now).isEmpty)
        #expect(backups.problems(now: now.addingTimeInterval(7201)).count == 1)
    }
}
