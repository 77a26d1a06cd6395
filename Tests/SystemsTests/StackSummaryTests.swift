import EngineTypes
import Estate
import Foundation
import Planning
import Platform
import Testing

@testable import Systems

@Suite struct StackSummaryTests {
    private static let gibibyte = 1 << 30

    private static func host(_ name: String, used: Int, of total: Int, tasks: Int?) -> HostStatus {
        var host = HostStatus(name: name, address: "10.0.0.1", answered: true)
        host.memory = Amount(used: used * gibibyte, total: total * gibibyte)
        host.taskMemory = tasks.map { $0 * gibibyte }
        return host
    }

    private static func container(_ stack: String, _ id: String, memory: Int) -> ContainerStatus {
        var one = ContainerStatus(
            host: "a",
            stack: stack,
            service: "web",
            id: id,
            name: id,
            image: "x",
            state: .running
        )
        one.memory = memory
        return one
    }

    /// The stack `site`, beside one whose name begins with the same letters.
    private static func sources(hosts: [HostStatus] = [], replicas: Int = 2) -> StackSources {
        let services: [ServiceStatus] = [
            ServiceStatus(id: "1", stack: "site", service: "web", image: "x", running: replicas, desired: replicas),
            ServiceStatus(id: "2", stack: "site_old", service: "web", image: "x", running: 0, desired: 1),
        ]
        let routes: [RouteStatus] = [
            RouteStatus(host: "a.example", service: "site_web", upstreams: 2),
            RouteStatus(host: "b.example", service: "site_old_web", upstreams: 0),
        ]
        let status = EstateStatus(estate: "x", at: UpdateTests.now, hosts: hosts, services: services, routes: routes)
        let containers: [ContainerStatus] = [
            container("site", "1", memory: 100), container("site", "2", memory: 50),
            container("site_old", "3", memory: 7),
        ]
        return StackSources(status: status, containers: containers)
    }

    @Test func `a summary adds up its own stack, and has nothing of another`() throws {
        var sources = Self.sources()
        sources.shares = ["1": 0.25, "2": 0.5, "3": 1]
        let volumes: [VolumeStatus] = ["site_files", "site_old_files", "site_web.data-49f653fe"].map { name in
            var volume = VolumeStatus(name: name)
            volume.size = 1000
            return volume
        }
        sources.volumes = EstateVolumes(engine: .directory, volumes: volumes, removed: [])
        let database = BackupItem(.database, "blog")
        let history = ReleaseHistory(stack: "site")
        sources.details.stacks = ["site": StackRecord(databases: [database], mounts: ["site_files"], history: history)]
        sources.details.databases = [DatabaseSize(name: "blog", tables: 1, bytes: 30)]
        let offers: [BackupItem] = [database, BackupItem(.volume, "site_files@a"), BackupItem(.dump, "site_old_web")]
        let settings = BackupSettings(BackupSpec(target: .directory("/mnt/nas")), estate: "x")
        sources.backups = EstateBackups(hosts: [HostBackups(host: "a", offers: offers)], settings: settings)
        let summary = try #require(sources.summary(of: "site"))
        #expect(summary.usage.memory == 150)
        #expect(summary.usage.processor == 0.75)
        #expect(summary.usage.disk == 2030)
        #expect(summary.problems.isEmpty)
        #expect(summary.routes.map(\.host) == ["a.example"])
        let backups: [StackSummary.Backup] = try #require(summary.backups)
        #expect(backups.map(\.item.rawValue) == ["db/blog", "volume/site_files@a", "volume/site_web.data-49f653fe"])
        #expect(backups.map(\.isScheduled) == [true, true, true])
        sources.backups?.settings?.without = ["site_web.data-49f653fe"]
        #expect(sources.summary(of: "site")?.backups?.map(\.isScheduled) == [true, true, false])
    }

    @Test func `reports that are missing leave their lists unknown, and the problems remain`() throws {
        let summary = try #require(Self.sources().summary(of: "site_old"))
        #expect(summary.problems == ["site_old_web runs 0 of 1 replicas", "b.example has no healthy task behind it"])
        #expect(summary.volumes == nil)
        #expect(summary.usage.disk == nil)
        #expect(Self.sources().summary(of: "sit") == nil)
    }

    @Test func `a failed backup is a problem of its stack`() throws {
        var sources = Self.sources()
        sources.volumes = EstateVolumes(engine: .directory, volumes: [], removed: [])
        let database = BackupItem(.database, "blog")
        let history = ReleaseHistory(stack: "site")
        sources.details.stacks = ["site": StackRecord(databases: [database], mounts: [], history: history)]
        let log: String = #"JOB 100 {"save":{"_0":"db/blog"}}"# + "\nEND 101 1"
        let failed = try #require(BackupRecord(log: log, host: "a", isAlive: false))
        let host = HostBackups(host: "a", offers: [database], records: [failed])
        let settings = BackupSettings(BackupSpec(target: .directory("/mnt/nas")), estate: "x")
        sources.backups = EstateBackups(hosts: [host], settings: settings)
        #expect(sources.summary(of: "site")?.problems == ["db/blog: the last backup failed"])
    }

    @Test func `a task that may be on a silent host is a problem`() {
        let silent = HostStatus.silent(name: "b", address: "10.0.0.2", problem: "timeout")
        let summary = Self.sources(hosts: [silent], replicas: 3).summary(of: "site")
        #expect(summary?.problems == ["site_web has 2 of 3 replicas on hosts that respond"])
    }

    @Test func `a rollback is offered to each earlier release, beginning with the previous one`() throws {
        var bench = ReleaseBench()
        for version in ["2", "3"] { try bench.release(version) }
        let record = StackRecord(databases: [], mounts: [], history: bench.history)
        #expect(record.releases.map(\.number) == [3, 2, 1])
        #expect(record.rollbackTargets == [2, 1])
    }

    @Test func `the room after a failure is what the others have free, less the largest host's tasks`() throws {
        let small: [HostStatus] = ["a", "b"].map { Self.host($0, used: 5, of: 8, tasks: 3) }
        let fitting = try #require(SpareMemory(small + [Self.host("c", used: 6, of: 16, tasks: 4)]))
        #expect(fitting.free == 16 * Self.gibibyte)
        #expect(fitting.largestHost == "c")
        #expect(fitting.afterLoss == 2 * Self.gibibyte)
        let short = try #require(SpareMemory(small + [Self.host("c", used: 9, of: 16, tasks: 7)]))
        #expect(short.isShort)
        #expect(short.sentence.hasSuffix("the others lack 1 GiB for its containers."))
    }

    @Test func `no room after a failure is promised with one host, a silent host or an older agent`() {
        let two: [HostStatus] = ["a", "b"].map { Self.host($0, used: 5, of: 8, tasks: 3) }
        let silent = HostStatus.silent(name: "c", address: "10.0.0.3", problem: "timeout")
        let older: HostStatus = Self.host("c", used: 8, of: 8, tasks: nil)
        #expect(SpareMemory([two[0]])?.sentence == "3 GiB of memory is free.")
        #expect(SpareMemory(two + [silent])?.sentence == "6 GiB of memory is free.")
        #expect(SpareMemory(two + [older])?.sentence == "6 GiB of memory is free.")
    }
}
