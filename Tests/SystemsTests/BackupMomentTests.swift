import EngineTypes
import Estate
import FoundationEssentials
import Planning
import Testing

@testable import Systems

/// The operator has requested a backup of everything at noon. Times are seconds after that.
@Suite struct `Backing up a stack at one moment` {
    private let noon = Date(timeIntervalSince1970: 1_797_595_200)
    private let database = BackupItem(.database, "git")
    private let volumes = [BackupItem(.volume, "git_data"), BackupItem(.volume, "git_lfs")]
    private let loner = BackupItem(.volume, "site_pages")
    private var schedule: BackupSchedule

    init() {
        var settings = BackupSettings(BackupSpec(target: .directory("/mnt/nas"), drill: nil), estate: "tern")
        settings.groups = [["db/git", "dump/git_web", "volume/git_data", "volume/git_lfs"], ["volume/site_pages"]]
        schedule = BackupSchedule(settings: settings)
    }

    private func record(_ item: BackupItem, at second: Int, _ output: String = "") throws -> BackupRecord {
        let head = #"JOB \#(Int(noon.timeIntervalSince1970) + second) {"save":{"_0":"\#(item)"}}"#
        return try #require(BackupRecord(log: "\(head)\n\(output)", host: "a", isAlive: true))
    }

    private func estate(_ records: [BackupRecord] = [], wishedAt second: Double = 0) -> EstateBackups {
        let items = [database, loner] + volumes
        let wishes = items.map { HostBackups.BackupRequest(item: $0, since: noon + second) }
        let listing = HostBackups.RepositoryListing(at: noon, snapshots: [])
        let hosts = ["a", "b", "c", "d"].map { name in
            HostBackups(
                host: name,
                offers: items,
                records: name == "a" ? records : [],
                wishes: wishes,
                listing: listing
            )
        }
        return EstateBackups(hosts: hosts, settings: schedule.settings)
    }

    private func started(_ estate: EstateBackups, at second: Double) -> [BackupItem] {
        schedule.next(estate, now: noon + second).compactMap(\.job.item)
    }

    @Test func `volumes wait until the database of their stack is being read`() throws {
        #expect(started(estate(), at: 1) == [database, loner])
        #expect(schedule.volumesToFreeze(estate(), now: noon + 1) == [])
        #expect(started(estate([try record(database, at: 1)]), at: 2) == [loner])

        let unread = estate([try record(database, at: 1, #"{"percent_done":0}"#)])
        #expect(started(unread, at: 3) == [loner])

        let reading = estate([try record(database, at: 1, #"{"percent_done":0,"bytes_done":9}"#)])
        #expect(schedule.volumesToFreeze(reading, now: noon + 6) == volumes)
        #expect(started(reading, at: 6) == volumes + [loner])
    }

    @Test func `volumes wait for a requested database that the hosts are still listing`() {
        var listing = estate()
        for index in listing.hosts.indices { listing.hosts[index].offers = [loner] + volumes }
        #expect(started(listing, at: 1) == volumes + [loner])
        listing.hosts[0].refreshing = ["db"]
        #expect(started(listing, at: 1) == [loner])
    }

    @Test func `a database whose backup fails or hangs does not keep the volumes from theirs`() throws {
        let failed = estate([try record(database, at: 1, "END \(Int(noon.timeIntervalSince1970) + 2) 1")])
        #expect(started(failed, at: 3) == volumes + [loner])
        #expect(started(estate([try record(database, at: 1)]), at: 62) == volumes + [loner])
        #expect(started(estate(), at: 3601).contains(volumes[0]))
    }

    @Test mutating func `a snapshot is made again only after a new request or a failed attempt`() throws {
        let dumped = try record(database, at: 40, #"{"percent_done":0,"bytes_done":9}"#)
        schedule.frozen = [volumes[0]: noon + 45, volumes[1]: noon + 45]
        #expect(schedule.volumesToFreeze(estate([dumped]), now: noon + 50) == [])
        #expect(schedule.volumesToFreeze(estate([dumped], wishedAt: 48), now: noon + 50) == volumes)
        let failed = try record(volumes[1], at: 46, "END \(Int(noon.timeIntervalSince1970) + 47) 1")
        #expect(schedule.volumesToFreeze(estate([dumped, failed]), now: noon + 200) == [volumes[1]])
    }

    @Test func `stacks that share a database are saved together`() {
        let stacks = [
            StackData(stack: "git", items: [database, volumes[0]]), StackData(stack: "site", items: [loner]),
            StackData(stack: "mirror", items: [database, volumes[1]]),
        ]
        #expect(StackData.groups(of: stacks) == [[loner], [database] + volumes])
    }

    @Test func `a partial backup without a marker is recognised by the time of its snapshot`() throws {
        let seconds = Int(noon.timeIntervalSince1970)
        let run = try record(volumes[0], at: 600, "moment: \(seconds)\ndenied\nEND \(seconds + 700) 3")
        let snapshot = Restic.Snapshot(id: "ab", time: noon, paths: [], tags: ["volume/git_data"])
        #expect(BackupCatalog([snapshot], records: [run]).isPartial(snapshot))
    }
}
