import EngineTypes
@testable import Estate
import FoundationEssentials
import Planning
import Testing

@testable import Systems

struct HostDataTests {
    private static func stack(writing sources: [String], text: String = "") -> Stack {
        var service = Stack.Service(name: "app", image: "x", replicas: 1, configuration: "")
        service.hostData = sources
        return Stack(name: "wiki", text: SealedText(text), services: [service])
    }

    @Test func `a path inside another is saved with it, unless the outer one is the host's`() {
        let sources = [
            "/", "/data", "/data/db", "/database", "/home/ann", "/home/ann/wiki", "/srv/trivet/volumes/x", "old",
        ]
        let found: [String] = HostData.all(of: Self.stack(writing: sources)).map(\.source)
        #expect(found == ["/", "/data", "/database", "/home/ann", "/home/ann/wiki", "old"])
    }

    @Test func `an item's name is safe as a tag, and is found by its path`() throws {
        let item = try #require(BackupItem(rawValue: "\(HostData("/srv/a,b@c d").item)@kestrel"))
        #expect(item.rawValue == "path/srv/a%2Cb%40c%20d@kestrel" && item.host == "kestrel")
        #expect(BackupItem.named("/srv/a,b@c d/", among: [item, BackupItem(.volume, "srv")]) == [item])
        #expect(item.holds("/srv/a,b@c d/db") && !item.holds("/srv") && !item.holds("srv"))
    }

    @Test func `an exclusion covers a path, its parents and the real names of volumes`() {
        let text = """
            volumes:
              films: { driver_opts: { type: none, o: bind, device: /mnt/films } }
              old: { driver: local, name: legacy }
            """
        var settings = BackupSettings(BackupSpec(target: .directory("/nas")), estate: "tern")
        let without = ["/srv/media", "/data/cache", "wiki_films", "wiki_old"]
        settings.without = HostData.exclusions(without, in: [Self.stack(writing: [], text: text)])
        let sources = ["/srv/media/tv", "/srv/mediawiki", "/data", "/mnt/films", "legacy"]
        #expect(sources.filter { !settings.excludes(HostData($0).item) } == ["/srv/mediawiki", "/data"])
        #expect(HostData("/data").paths(among: settings.without) == ["cache"])
    }

    @Test func `data that is not saved, or a silent host that may have some, means that not everything is backed up`() {
        var settings = BackupSettings(BackupSpec(target: .directory("/nas")), estate: "tern")
        settings.hostData = [HostData("/data")]
        var host = HostBackups(host: "kestrel")
        #expect(EstateBackups(hosts: [host], settings: settings).problems(now: Date()).isEmpty)
        #expect(EstateBackups(hosts: [host], missing: ["merlin": "off"], settings: settings).silentHosts.count == 1)
        host.unsaved = ["/ is not backed up"]
        let backups = EstateBackups(hosts: [host], settings: settings)
        #expect(backups.problems(now: Date()) == ["/ is not backed up"] && backups.gaps == ["/ is not backed up"])
    }

    private static func service(writing path: String) throws -> Docker.Service {
        let labels = #"{"\#(Labels.stack)":"sync","\#(Labels.hostData)":"[\"\#(path)\"]"}"#
        let json = #"{"ID":"a","Spec":{"Name":"sync_app","Labels":\#(labels)}}"#
        return try JSONDecoder().decode(Docker.Service.self, from: Data(json.utf8))
    }

    @Test(arguments: ["/srv/a/{{.Task.Slot}}", "/srv/a/[secret name]"])
    func `a path whose real name is unknown is named, unless a parent is saved`(path: String) throws {
        let services: [Docker.Service] = [try Self.service(writing: path)]
        var settings = BackupSettings(BackupSpec(target: .directory("/nas")), estate: "tern")
        settings.hostData = [HostData(path)]
        #expect(HostData.unsaved(among: services, settings: settings).count == 1)
        settings.hostData = [HostData("/srv/a")]
        #expect(HostData.unsaved(among: services, settings: settings).isEmpty)
    }

    @Test func `the hosts check the paths inside another, unless they are excluded`() {
        let stack = Self.stack(writing: ["/data", "/data/cache", "/data/db"])
        #expect(HostData.innerPaths(of: [stack], without: ["/data/cache"]) == ["/data/db"])
    }

    @Test func `a restore stops a service that writes to a parent of the path`() throws {
        let swap = PendingSwap.rollback(of: "music", items: [HostData("/srv/media/music").item], stacks: ["music"])
        let parent = try Self.service(writing: "/srv/media")
        let sibling = try Self.service(writing: "/srv/media/films")
        #expect(swap.affects(parent) && !swap.affects(sibling))
    }

    @Test func `drafts are no backups, and only the newest is kept`() {
        let item = BackupItem(.volume, "pages")
        func snapshot(_ id: String, _ tag: String, at seconds: Double, path: String = "/pages") -> Restic.Snapshot {
            Restic.Snapshot(id: id, time: Date(timeIntervalSince1970: seconds), paths: [path], tags: [tag])
        }
        let all: [Restic.Snapshot] = [
            snapshot("aaaaaaaa", item.rawValue, at: 1),
            snapshot("bbbbbbbb", BackupCatalog.draftMarkTag(of: "aaaaaaaa"), at: 2, path: "/mark"),
            snapshot("cccccccc", BackupCatalog.draftTag(of: item), at: 3),
            snapshot("dddddddd", item.rawValue, at: 4, path: "/staging/pages"),
        ]
        #expect(BackupCatalog(all).backups.map(\.id) == ["dddddddd"])
        #expect(BackupCatalog.usedDrafts(among: all).map(\.id) == ["aaaaaaaa"])
        #expect(BackupCatalog.unusedMarks(among: all).isEmpty)
    }
}
