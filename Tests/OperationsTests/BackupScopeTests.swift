import EngineTypes
import FoundationEssentials
import Planning
import Systems
import Testing

@testable import Operations

struct BackupScopeTests {
    private let known: [BackupItem] = [
        BackupItem(.volume, "site_pages"), BackupItem(.postgres, "forum"), BackupItem(.database, "blog"),
    ]

    @Test func `a backup of everything fails if no host could list the databases of an engine that the estate has`() {
        var (broken, working) = (HostBackups(host: "a"), HostBackups(host: "b", offers: [BackupItem(.users)]))
        broken.unlisted = ["db"]
        working.unlisted = ["pg"]
        let scope = BackupScope(names: [], databases: [BackupItem(.database, "blog")])
        #expect(scope.omissions(in: EstateBackups(hosts: [broken])).count == 1)
        #expect(scope.omissions(in: EstateBackups(hosts: [broken, working])).isEmpty)
        #expect(BackupScope(names: []).omissions(in: EstateBackups(hosts: [broken])).isEmpty)
    }

    @Test func `a backup of everything fails if a silent host may run a stack's database server`() {
        let (server, web) = (BackupItem(.dump, "wiki_db"), BackupItem(.dump, "wiki_web"))
        let saved = Restic.Snapshot(id: "1", time: Date(), paths: [], tags: [server.rawValue])
        var idle = HostBackups(host: "a")
        idle.listing = HostBackups.RepositoryListing(at: Date(), snapshots: [saved])
        let running = HostBackups(host: "c", offers: [server])
        let scope = BackupScope(names: [], dumps: [server, web])
        let gap = "dump/wiki_db was not backed up; its server may run on b, which does not respond"
        var known = EstateBackups(hosts: [idle], missing: ["b": "off"])
        #expect(scope.omissions(in: known) == [gap])
        #expect(BackupScope(names: ["wiki"], dumps: [server]).omissions(in: known, absent: nil) == [gap])
        known.hosts.append(running)
        #expect(scope.omissions(in: known).isEmpty)
        #expect(scope.omissions(in: EstateBackups(hosts: [idle])).isEmpty)
        let unread = BackupScope(names: [], dumps: nil)
        #expect(unread.omissions(in: EstateBackups(hosts: [running], missing: ["b": "off"])).count == 1)
    }

    @Test func `a backup fails if a service without a dump so far may run only on a silent host`() {
        let scope = BackupScope(names: [], dumps: [BackupItem(.dump, "wiki_db"), BackupItem(.dump, "wiki_web")])
        let known = EstateBackups(hosts: [HostBackups(host: "a")], missing: ["b": "off"])
        let gap = "wiki_db may run on b, which does not respond; any database in it was not dumped"
        #expect(scope.omissions(in: known, absent: ["wiki_db"]) == [gap])
        #expect(scope.omissions(in: known, absent: nil).count == 1)
        #expect(BackupScope(names: ["site_pages"]).omissions(in: known, absent: nil).isEmpty)
    }

    @Test func `a backup of a volume does not ask about databases`() {
        #expect(BackupScope(names: ["site_pages"]).refresh(given: known).description == "volume")
        #expect(BackupScope(names: ["volume/new"]).refresh(given: known).description == "volume")
    }

    @Test func `a backup of everything, or of an unknown name, asks about all kinds`() {
        let lists: [[String]] = [[], ["site_pages", "new"], ["/db/files"]]
        for names in lists { #expect(BackupScope(names: names).refresh(given: known) == BackupRefresh.all) }
    }

    @Test func `a database that was empty is looked for, although another item has its name`() {
        let scope = BackupScope(names: ["forum"], databases: [BackupItem(.database, "forum")])
        #expect(scope.refresh(given: known).description == "db,pg")
    }

    @Test func `a backup of a stack asks about the kinds of its data`() {
        let stack = StackData(stack: "site", items: [BackupItem(.database, "blog"), BackupItem(.dump, "site_web")])
        let scope = BackupScope(names: ["site"], stacks: ["site": stack])
        #expect(scope.refresh(given: known).description == "db,dump,volume")
        #expect(scope.items(named: "site", among: known) == [BackupItem(.database, "blog")])
    }
}
