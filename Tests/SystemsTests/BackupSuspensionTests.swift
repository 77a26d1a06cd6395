import EngineTypes
import Estate
import FoundationEssentials
import Planning
import TestSupport
import Testing

@testable import Systems

@Suite struct `An unfinished swap of data` {
    private let noon = Date(timeIntervalSince1970: 1_797_595_200)
    private let settings = BackupSettings(BackupSpec(target: .directory("/mnt/nas"), drill: nil), estate: "tern")
    private let offers = [
        BackupItem(.database, "wiki"), BackupItem(.dump, "wiki_db"), BackupItem(.volume, "site_pages"),
        BackupItem(.volume, "wiki_db"), BackupItem(.volume, "wiki_files@a"),
    ]

    /// The stack `wiki`, whose application waits for the swap, and the stack `site`.
    private func services(waitingFor swap: PendingSwap?) throws -> [Docker.Service] {
        var labels: [String: String] = [:]
        if let swap {
            labels = try DataHold(swaps: [swap]).labels()
            labels[Labels.paused] = "1"
        }
        let all = [
            SwarmSample.service("wiki_web", volume: "wiki_files", labels: labels),
            SwarmSample.service("wiki_db", volume: "wiki_db"), SwarmSample.service("site_web", volume: "site_pages"),
        ]
        return try JSONDecoder().decode([Docker.Service].self, from: Data("[\(all.joined(separator: ","))]".utf8))
    }

    private func backups(during swap: PendingSwap?) throws -> EstateBackups {
        var host = HostBackups(
            host: "a",
            offers: offers,
            wishes: offers.map { HostBackups.BackupRequest(item: $0, since: noon) },
            listing: HostBackups.RepositoryListing(at: noon, snapshots: [])
        )
        host.suspensions = BackupSuspension.all(among: try services(waitingFor: swap))
        return EstateBackups(hosts: [host], settings: settings)
    }

    private func due(during swap: PendingSwap?) throws -> [String] {
        let estate = try backups(during: swap)
        return offers.filter { BackupSchedule(settings: settings).isDue($0, in: estate, now: noon) }.map(\.rawValue)
    }

    private var restore: PendingSwap {
        let items = [BackupItem(.database, "wiki"), BackupItem(.volume, "wiki_files")]
        let command = "trivet restore stack/wiki --replace"
        return .stackRestore(of: "stack/wiki", items: items, stacks: ["wiki"], stamp: "1", command: command)
    }

    @Test func `the data of a half-restored stack is not backed up, even on request`() throws {
        #expect(try due(during: restore) == ["volume/site_pages"])
        #expect(try due(during: nil) == offers.map(\.rawValue))
        let warnings = try backups(during: restore).warnings
        #expect(warnings.count == 4)
        #expect(warnings.allSatisfy { $0.hasSuffix("run `trivet restore stack/wiki --replace`") })
    }

    @Test func `a move suspends the dump and the volume of the database server, but not the other files`() throws {
        let move = PendingSwap.move(.back, of: "wiki_db", in: "wiki", command: "trivet db move wiki_db wiki --back")
        #expect(try due(during: move) == ["db/wiki", "volume/site_pages", "volume/wiki_files@a"])
    }

    @Test func `only a stack that uses the data is refused an update`() throws {
        let all = try services(waitingFor: restore)
        let refusal = restore.refusal(toUpdate: "wiki", writingTo: [], services: all)
        #expect(refusal?.what.contains("trivet restore stack/wiki --replace") == true)
        #expect(restore.refusal(toUpdate: "site", writingTo: [], services: all) == nil)
        #expect(restore.refusal(toUpdate: "site", writingTo: [BackupItem(.database, "wiki")], services: all) != nil)
    }
}
