import Escaping
@testable import Estate
import Hosts
import Planning
import TestSupport
import Testing

@Suite struct `An edit in a mounted directory` {
    private func deployed(_ files: [String: String], isReadOnly: Bool = false) async throws -> MountedSite {
        let site = try MountedSite(files, isReadOnly: isReadOnly)
        try await site.apply()
        return site
    }

    private func details(_ site: MountedSite) async throws -> [String] {
        try await site.plan().steps.flatMap(\.change.details)
    }

    private func warnings(_ site: MountedSite) async throws -> String {
        try await site.plan().warnings.joined(separator: "\n")
    }

    @Test(arguments: [true, false])
    func `of any kind is planned and copied, and restarts only the services that mount it`(isReadOnly: Bool)
        async throws
    {
        let site = try await deployed(["a": "1", "b": "1", "c": "1", "d/e": "1", "run": "1"], isReadOnly: isReadOnly)
        #expect(try await site.plan().steps.isEmpty)
        #expect(try await site.revision() == nil)
        try await site.shell(
            "cd conf; echo 2 > a; rm -r b c d; mkdir c empty; echo 2 > c/f; echo 2 > d; ln -s a link; chmod 755 run"
        )
        let expected: [String] = [
            "a: changed", "b: deleted", "c: file → directory", "c/f: new", "d: directory → file", "d/e: deleted",
            "empty: new", "link: new", "run: mode 644 → 755",
        ]
        #expect(try await details(site) == expected)
        let planned = try await site.revision()
        try await site.apply()
        try await site.shell("diff -r --no-dereference conf $V; test -x $V/run")
        #expect(try await site.plan().steps.isEmpty)
        #expect(planned != nil)
        #expect(try await site.revision() == planned)
    }

    @Test func `may have any name`() async throws {
        let site = try await deployed(["a": "1"])
        try await site.shell(
            #"cd conf; for n in '\055a *' 'b\n\\n ' '\377' '\303\251' 'e\314\201'; do echo "$n" > "./$(printf "$n")"; done"#
        )
        #expect(try await details(site).count == 5)
        try await site.apply()
        try await site.shell("diff -r conf $V")
    }

    @Test func `leaves what the application wrote`() async throws {
        let site = try await deployed(["a": "1", "b": "1", "c": "1", "d/e": "1"])
        try await site.shell("printf app | tee $V/b $V/c $V/d/own; printf 2 > conf/a; rm -r conf/c conf/d")
        #expect(try await details(site).last == "the volume stays as the application has left it at c")
        try await site.apply()
        let texts: [String?] = ["a", "b", "c", "d/own", "d/e"].map { site.text($0) }
        #expect(texts == ["2", "app", "app", "app", nil])
    }

    @Test func `is refused if the application changed the same file, until one side takes the other's`() async throws {
        let name = "d'\u{301};touch marker;#"
        let site = try await deployed(["a": "1", name: "1"])
        try site.files.write(["conf/a": "2", "conf/\(name)": "2", "\(MountedSite.volume)/\(name)": "app"])
        let plan = try await site.plan()
        #expect(plan.steps.isEmpty)
        let advice: String = try #require(plan.obstacles.first?.next)
        let words: String = try #require(advice.bytes(after: "volume upload site_conf ")?.bytes(before: "`"))
        #expect(try await site.shell("printf '%s|' \(words)") == "conf/\(name)|./\(name)|")
        try site.files.write(["\(MountedSite.volume)/\(name)": "2"])
        try await site.apply()
        #expect(site.text("a") == "2")
    }

    @Test func `is not written through a link that the application made`() async throws {
        let site = try await deployed(["d/a": "1"])
        try await site.shell("mv $V/d outside; ln -s $PWD/outside $V/d; printf 2 > conf/d/a")
        #expect(try await site.plan().obstacles.map(\.what).first?.hasSuffix("site_conf: d") == true)
        #expect(site.files.text("outside/a") == "1")
    }

    @Test func `never replaces a database`() async throws {
        let site = try await deployed(["app.db": "SQLite format 3\0old", "pg/PG_VERSION": "15", "pg/1": "1", "a": "1"])
        try site.files.write([
            "conf/app.db": "SQLite format 3\0stale", "conf/app.db-wal": "stale", "conf/pg/2": "stale", "conf/a": "2",
        ])
        try await site.shell("rm conf/pg/1")
        try await site.apply()
        #expect(try await warnings(site).contains("belong to a database: app.db, app.db-wal, pg/2."))
        let texts: [String?] = ["app.db", "app.db-wal", "pg/1", "pg/2", "a"].map { site.text($0) }
        #expect(texts == ["SQLite format 3\0old", nil, "1", nil, "2"])
    }

    @Test func `deletes nothing that a checkout may never have had`() async throws {
        var site = try await deployed(["a": "1", "b": "1", "uploads/c": "1"])
        try await site.shell("rm -r conf/*")
        #expect(try await site.plan().steps.isEmpty)
        #expect(try await site.plan().warnings.count == 1)
        try site.files.write(["conf/a": "1"])
        site.checkout = "second"
        #expect(try await site.plan().steps.isEmpty)
        try site.files.write(["conf/b": "1"])
        try await site.commit()
        #expect(try await site.plan().steps.isEmpty)
        try await site.shell("rm conf/b")
        #expect(try await details(site) == ["b: deleted"])
        try await site.commit()
        #expect(try await details(site) == ["b: deleted"])
        try await site.apply()
        #expect(site.text("uploads/c") == "1")
    }

    @Test(arguments: [true, false])
    func `overwrites nothing in a volume without a record`(isReadOnly: Bool) async throws {
        let site = try MountedSite(["a": "1", "b": "1"], isReadOnly: isReadOnly)
        try await site.shell("touch -d 2020-01-01 conf/*; cp -r conf $V; printf app | tee $V/b $V/own")
        #expect(try await site.plan().obstacles.count == (isReadOnly ? 1 : 0))
        if isReadOnly { try site.files.write(["conf/b": "app"]) }
        try await site.apply()
        #expect(try await site.revision() == nil)
        try site.files.write(["conf/a": "2"])
        try await site.apply()
        let texts: [String?] = ["a", "b", "own"].map { site.text($0) }
        #expect(texts == ["2", "app", "app"])
    }

    @Test(arguments: [true, false])
    func `that Git ignores reaches only a read-only mount`(isReadOnly: Bool) async throws {
        let site = try await deployed(["a": "1", "data/key": "live"], isReadOnly: isReadOnly)
        try await site.commit(ignoring: "data/\n")
        try site.files.write(["conf/a": "2", "conf/data/key": "local", "conf/data/upload": "local"])
        try await site.apply()
        let texts: [String?] = ["a", "data/key", "data/upload"].map { site.text($0) }
        let expected: [String?] = isReadOnly ? ["2", "local", "local"] : ["2", "live", nil]
        #expect(texts == expected)
        #expect(try await warnings(site).contains("data/key, data/upload") == !isReadOnly)
    }

    @Test func `never brings back what the application deleted before the first record, and keeps saying so`()
        async throws
    {
        let site = try MountedSite(["a": "1", "b": "1", "install/index.php": "1"])
        try await site.shell("touch -d 2020-01-01 conf/b; cp -r conf $V; rm -r $V/install; printf app > $V/b")
        try await site.apply()
        try await site.shell("test ! -e $V/install")
        #expect(try await site.plan().steps.isEmpty)
        #expect(try await warnings(site).contains("deleted them: b, install/index.php."))
        try await site.shell("rm -r conf/install; cp $V/b conf/b")
        try await site.apply()
        #expect(try await warnings(site) == "")
    }

    @Test func `that deleted a file before the first record is made if Git knows it, and named otherwise`() async throws
    {
        let site = try MountedSite(["a": "1", "d/old": "1"], isReadOnly: true)
        try await site.commit()
        try await site.shell("cp -r conf $V; touch $V/other; rm -r conf/d")
        #expect(try await details(site) == ["d/old: deleted"])
        #expect(try await warnings(site).contains("only copy: other."))
        try await site.apply()
        #expect(site.text("d/old") == nil)
    }

    @Test func `of the settings beside a database is copied`() async throws {
        let site = try await deployed(["PG_VERSION": "15", "postgresql.conf": "1"])
        try site.files.write(["conf/postgresql.conf": "2"])
        try await site.apply()
        #expect(site.text("postgresql.conf") == "2")
    }

    @Test func `never sends a Git repository`() async throws {
        let site = try MountedSite(["a": "1", ".git/config": "token"])
        #expect(try await details(site) == ["Git's files are left out: .git"])
        try await site.apply()
        try await site.shell("test -e $V/a; test ! -e $V/.git")
    }

    @Test func `is not read from the part of a directory that a recovery brought back`() async throws {
        var site = try MountedSite(["a": "1", "b": "1"])
        site.isPartial = true
        #expect(try await site.plan().obstacles.map(\.next) == ["complete it"])
        site.isPartial = false
        try await site.apply()
        try await site.shell("rm conf/b; chmod 755 conf/a")
        site.isPartial = true
        #expect(try await site.plan().steps.isEmpty)
        #expect(try await site.plan().obstacles.isEmpty)
    }

    @Test func `is made again after a restore, with another restart`() async throws {
        let site = try await deployed(["a": "1"])
        try await site.shell("cp -a $V saved; printf 2 > conf/a")
        try await site.apply()
        let running = try await site.revision()
        try await site.shell("mv $V replaced; mv saved $V")
        #expect(try await details(site) == ["a: changed"])
        #expect(try await site.revision() != running)
    }

    @Test func `restarts a service until its containers have the revision`() {
        var service = Stack.Service(name: "web", image: "a:1", replicas: 1, configuration: "c")
        var running = Stack.Observed.Service(name: "web", image: "a:1", replicas: 1, configuration: "c")
        running.mountedFiles = "site_a=1-0 site_b=1-0"
        service.revisions = ["site_a": "2-0"]
        let stack = Stack(name: "site", text: SealedText(""), services: [service])
        let change = stack.deployment(over: Stack.Observed(services: [running]))
        #expect(change?.details == ["web: restarts to read the edited files in site_a"])
        running.mountedFiles = service.mountedFilesLabel(over: running)
        #expect(running.mountedFiles == "site_a=2-0 site_b=1-0")
        #expect(stack.deployment(over: Stack.Observed(services: [running])) == nil)
    }
}
