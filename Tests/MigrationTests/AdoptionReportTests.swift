import Engines
import Estate
import Foundation
import Testing

@testable import Migration

struct AdoptionReportTests {
    @Test func `an application with a decision is not ready, and its plan and report use the same name`() throws {
        let plain = try AdoptionTests.adopted { container, old in
            container["Config"]["Env"] = []
            old.found["file"] = nil
        }
        #expect(plain.entries.map(\.state) == ["ready"])
        let adoption = try AdoptionTests.adopted { container, old in
            container["Config"]["Env"] = []
            old.found["file"] = nil
            old.found["cron"] = ["/etc/crontab": "@daily root docker restart wiki-web-1"]
        }
        #expect(adoption.entries.map(\.state) == ["1 to decide"])
        let text = try #require(adoption.files["stacks/wiki/moving.json"])
        let plan = try JSONDecoder().decode(MovePlan.self, from: Data(text.utf8))
        let name = try #require(plan.openDecisions.first?.name)
        #expect(adoption.report.contains("- `\(name)`: the cron job at /etc/crontab:1"))
    }

    @Test func `the tables that one command fixes do not count as decisions`() throws {
        let entry = try #require(try AdoptionTests.adopted().entries.first)
        #expect(entry.state.hasSuffix("1 for `trivet db check --fix`"))
        #expect(!entry.state.contains("\(entry.decisions.count) to decide"))
    }

    @Test(arguments: ["ProxyPass / http://127.0.0.1:9780/", ""], [true, false])
    func `a second adoption lists a moved site as moved, and neither adds it again nor misses its database`(
        forwarding: String,
        hasFrom: Bool
    ) throws {
        var sample = ApacheServerSample()
        sample.addDatabase()
        sample["file", "/var/www/a/config.php"] = ApacheServerSample.login
        let first = try sample.adoption()
        let text = hasFrom ? first.estateText : first.estateText.replacing("root@old", with: "root@other")
        sample["web", "apache"] = ApacheServerSample.host("a", "DocumentRoot /var/www/a\n\(forwarding)")
        sample["host", "moved"] = "a"
        let estate = try #require(EstateReader.read(text, file: "").value)
        let second = Adoption(
            sample.old,
            login: "root@old",
            estate: estate,
            text: text,
            source: FileSource(first.files),
            secrets: first.secrets
        )
        #expect(second.entries.map(\.state) == ["moved"])
        #expect(second.estateText == text)
        #expect(!second.report.contains("trivet move a"))
        #expect(!second.report.contains("the database notes"))
    }

    @Test func `the decisions in a released plan get names`() throws {
        let text = """
            {"accounts":[],"containers":{},"cron":[],"databases":[],"decisions":["abc"],"folders":[],"images":{},
            "services":{},"slow":[],"web":[]}
            """
        let plan = try JSONDecoder().decode(MovePlan.self, from: Data(text.utf8))
        #expect(plan.openDecisions == [MoveDecision(name: "review-ba78", text: "abc")])
    }

    @Test func `one name never accepts two decisions`() {
        var site = Application("blog")
        for text in ["one", "two", "one"] { site.decide("link", text) }
        site.decide("Link 2;", "three")
        #expect(site.plan.openDecisions.map(\.name) == ["link", "link-2", "link-2-2"])
    }

    @Test func `a site without a login is not ready while a database has no application`() {
        var site = Application("club")
        site.decideOnUnclaimedDatabases(["test": 0, "phpmyadmin": 100], login: "root@old")
        #expect(site.plan.openDecisions.isEmpty)
        site.decideOnUnclaimedDatabases(["club": 100], login: "root@old")
        #expect(site.plan.openDecisions.map(\.name) == ["database-unknown"])
    }

    @Test func `adopting a server keeps the reports of other servers`() throws {
        let adoption = try AdoptionTests.adopted()
        let other = "# Migrating from root@older\n\n## shop\n"
        #expect(adoption.report(updating: "") == adoption.report)
        #expect(adoption.report(updating: other) == "\(other)\n\(adoption.report)")
        let updated = adoption.report(updating: "Notes\n\n# Migrating from root@old\n\nstale\n\n\(other)")
        #expect(updated == "Notes\n\n\(adoption.report)\n\(other)")
    }

    @Test(arguments: ["database: mariadb # mine\n", "database: 'mariadb' # mine", "database: # mine\n  mariadb\n"])
    func `the short form of the database setting is expanded`(setting: String) throws {
        let adoption = try AdoptionTests.adopted(text: AdoptionTests.text + setting)
        let database = try #require(EstateReader.read(adoption.estateText, file: "").value?.database)
        #expect(database.engine == .mariadb)
        #expect(database.databases.map(\.name) == ["wiki"])
        #expect(adoption.estateText.contains("# mine"))
    }

    @Test func `an env file loses its passwords and webhooks, and the report lists its plain values`() throws {
        let adoption = try AdoptionTests.adopted { _, old in
            old.found["file"]?["/opt/wiki/.env"] = """
                PASS=123456
                ADMIN_PW=shop-admin-2019
                CHAT=https://chat.example/hooks/9f8e7d6c5b4a39281706
                HELP=https://wiki.example/frequently-asked-questions
                """
        }
        let written: String = adoption.files.values.joined() + adoption.estateText + adoption.report
        #expect(!written.contains("shop-admin-2019"))
        #expect(!written.contains("9f8e7d6c"))
        #expect(adoption.report.contains("stacks/wiki/.env holds HELP in plain text"))
    }
}
