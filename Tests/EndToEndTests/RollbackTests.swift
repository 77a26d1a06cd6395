import FoundationEssentials
import Hosts
import Planning
import Systems
import Testing

extension TestLab {
    /// Returns a stack's releases, newest first.
    func releases(of stack: String) async throws -> [ReleaseSummary] {
        let list = try await succeed("rollback", stack, "--list", "--format", "json")
        return try StatusCoding.decoder().decode([ReleaseSummary].self, from: Data(list.output.utf8))
    }
}

extension EndToEnd.Updates {
    @Test func `a deployment that breaks a page is rolled back, and a rollback brings back variables and files`()
        async throws
    {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            let shop = try await MountedShop(in: lab)
            let began = Date()
            try await shop.deploy(word: "two", page: "echo 'second ', getenv('WORD');").expect(0)
            let broken = try await shop.deploy(word: "two", page: "echo 'no semicolon' echo 1;").expect(1)
            broken.says("was rolled back", "shop.example/ responded with 500", "Parse error", "is running again")
            #expect(try await lab.shop() == "second two")
            try await lab.trivet("plan").expect(0).says("was rolled back")

            try FileManager.default.removeItem(atPath: "\(lab.directory)/stacks/shop")
            try await lab.succeed("rollback", "shop", "--yes")
            #expect(try await lab.shop() == "first one")
            try await lab.trivet("rollback", "shop", "--to", "9999").expect(2).says("has no release 9999")
            let events = try await lab.succeed("events", "shop", "--since", "\(Int(Date().timeIntervalSince(began)))s")
            events.says("rolled back")
            #expect(!events.words.contains("route lost its last task"))
        }
    }

    @Test func `a release ends in a known state when its command is killed, and when the leader loses power`()
        async throws
    {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            let shop = try await MountedShop(in: lab)
            try shop.write(word: "broken")
            let leader = try await lab.leader()
            _ = try await lab.during("deploy", "shop", "--yes") { running in
                try await running.waits(for: "responded with 500")
                try await running.send("KILL")
                try await lab.lab("kill", leader)
            }
            try await shop.awaitResult(.rolledBack)
            let edge = try #require(lab.names.first { $0 != leader })
            #expect(try await lab.ask("shop.example", edge: edge).body.hasPrefix("first one"))
            try await lab.trivet("status").expect(1).says("sites work", "was rolled back", leader)
            try await lab.lab("start", leader)
            try await lab.becomesWell(within: .seconds(240))
            try await lab.trivet("events", "--since", "10m").expect(0).says("unexpected boot of")

            try await shop.deploy(word: "two").expect(0)
            _ = try await lab.during("rollback", "shop") { running in
                try await running.waits(for: "back to release")
                try await running.send("KILL")
            }
            try await shop.awaitResult(.live)
            #expect(try await lab.shop() == "first one")
            try await lab.trivet("plan").expect(0).says("applying deploys the stack's files again")
        }
    }
}

/// Two replicas of a PHP page from a mounted directory, without a health check. The word `broken` makes it fail.
private struct MountedShop {
    private static let firstPage = "echo 'first ', getenv('WORD');"
    let lab: TestLab

    init(in lab: TestLab) async throws {
        self.lab = lab
        try HostFile.makeDirectory("\(lab.directory)/stacks/shop")
        try write(word: "one")
        let stack = "  shop: { compose: stacks/shop.yaml, routes: { shop.example: 'web:80' } }\n"
        try lab.write("trivet.yaml", try lab.read("trivet.yaml") + stack)
        try await lab.succeed("apply", "--yes")
    }

    func write(word: String, page: String = firstPage) throws {
        try lab.write("stacks/shop/index.php", "<?php if (getenv('WORD') == 'broken') missing(); \(page)")
        let compose = """
            services:
              web:
                image: \(TestLab.images)/weather/blog:1
                command: [php, -d, display_errors=0, -d, log_errors=1, -d, opcache.enable=0, -S, "0.0.0.0:80", -t, /app]
                stop_signal: SIGINT
                environment: { WORD: \(word) }
                volumes: [./shop:/app]
                deploy: { replicas: 2 }

            """
        try lab.write("stacks/shop.yaml", compose)
    }

    func deploy(word: String, page: String = firstPage) async throws -> CommandResult {
        try write(word: word, page: page)
        return try await lab.trivet("deploy", "shop", "--yes")
    }

    func awaitResult(_ result: Release.Result) async throws {
        try await eventually("the latest release is \(result)", within: .seconds(180), every: .seconds(2)) {
            let list = try await lab.trivet("rollback", "shop", "--list", "--format", "json")
            let releases = try? StatusCoding.decoder().decode([ReleaseSummary].self, from: Data(list.output.utf8))
            return releases?.first?.result == result
        } orSaying: {
            (try? await lab.trivet("rollback", "shop", "--list").words) ?? ""
        }
    }
}

extension ThirdParty {
    @Test func `MediaWiki goes through good and bad releases and back, by apply and by a token`() async throws {
        let lab = try await Labs.shared.weather()
        let wiki = AddedApplication("mediawiki", in: lab)
        try await lab.pushImages(recipe: "mediawiki/1.39")
        try await wiki.drill { vault in
            var drill = ReleaseDrill(lab: lab, wiki: wiki)
            try await drill.install(backingUpTo: vault)
            try await drill.run(page: "Rain")
            try await drill.createToken()
            try await drill.run(page: "Snow")
            try await lab.succeed("token", "revoke", wiki.stack)
        }
    }
}

private struct ReleaseDrill {
    private static let html = "/var/www/html"
    private static let brokenPage = "RUN echo 'not PHP' >> \(html)/index.php"
    private static let failingMigration = """
        RUN echo 'php \(html)/maintenance/sql.php --query "ALTER TABLE page DROP page_len"; false' > /migrate
        """

    let lab: TestLab
    var wiki: AddedApplication
    /// The releases come by `apply` until there is a token.
    var token: String?

    private var stack: String { wiki.stack }
    private var image: String { "\(TestLab.images)/\(stack)/mediawiki" }

    mutating func install(backingUpTo vault: Vault) async throws {
        try await push("1.39")
        try await wiki.add("--estate-database")
        try await lab.succeed("apply", "--yes")
        let password = try await wiki.variable("ESTATE_DB_PASSWORD")
        wiki.passwords = ["ESTATE_DB_PASSWORD": password, "PASSWORD": "barometer-of-the-tests"]
        let settings = try await wiki.perform("install trivet-db.internal \(stack)")
        try lab.write("stacks/\(stack)/LocalSettings.php", settings)
        try lab.edit("stacks/\(stack)/compose.yaml", "# - ./LocalSettings", "- ./LocalSettings")
        try await wiki.setUpBackups(to: vault)
        try await lab.succeed("apply", "--yes")
        try await lab.succeed("backup", "run", "db/\(stack)")
        wiki.note("installed")
    }

    mutating func createToken() async throws {
        let entry = "\n  \(stack):\n"
        try lab.edit("trivet.yaml", entry, entry + "    update: { when: token, trial: 4s }\n")
        try await lab.succeed("apply", "--yes")
        let created: String = try #require(try await lab.succeed("token", "create", stack).lines.first)
        token = created
    }

    func run(page: String) async throws {
        try await release("\(page)-good").expect(0)
        let good = try #require(try await lab.releases(of: stack).first).number
        try await wiki.perform("write \(page)", "has \(page)")

        let broken = try await release("\(page)-broken", adding: Self.brokenPage)
        #expect(!broken.succeeded)
        broken.says("500")
        try await expectServing("\(page)-good", with: page)

        let migrated = try await release("\(page)-migration", adding: Self.failingMigration)
        #expect(!migrated.succeeded)
        migrated.says("--with-data")
        try await lab.trivet("status").expect(1).says(wiki.route)
        wiki.note(try await lab.succeed("rollback", stack, "--with-data", "--yes").words)
        try await expectServing("\(page)-good", with: page)

        for number in 1...3 { try await release("\(page)-\(number)").expect(0) }
        try await expectServing("\(page)-3", with: page)
        try await lab.succeed("rollback", stack, "--to", "\(good)")
        try await expectServing("\(page)-good", with: page)
        wiki.note(try await lab.succeed("rollback", stack, "--list").words)
    }

    /// Checks once, because a command that has ended must have left a working site.
    private func expectServing(_ tag: String, with page: String) async throws {
        let url = "https://\(wiki.route)/release.txt"
        let visit = try await lab.visit(url, at: lab.host(wiki.edge).outside, root: lab.publicRoot())
        #expect(visit.body.hasPrefix(tag))
        try await wiki.perform("has \(page)")
    }

    private func push(_ tag: String, adding lines: String = "") async throws {
        let marker = "RUN echo \(tag) > \(Self.html)/release.txt"
        try await lab.push("\(image):\(tag)", from: "\(TestLab.images)/debian/mediawiki:1.39", "\(marker)\n\(lines)")
    }

    private func release(_ tag: String, adding lines: String = "") async throws -> CommandResult {
        try await push(tag, adding: lines)
        let result: CommandResult
        if let token {
            let address = "\(wiki.route):443:\(try lab.host(wiki.edge).outside)"
            let route = ["--cacert", try await lab.publicRoot(), "--resolve", address]
            let form = ["--header", "Authorization: Bearer \(token)", "--data", "image=\(image):\(tag)"]
            let url = "https://\(wiki.route)/.trivet/deploy/\(stack)"
            result = try await Shell.run(
                Command("curl", ["-sS", "--fail-with-body", url] + route + form, timeout: 600)
            )
        } else {
            let file = "stacks/\(stack)/compose.yaml"
            try lab.write(file, try lab.read(file).replacing(/\/mediawiki:[\w.-]+/, with: "/mediawiki:\(tag)"))
            result = try await lab.trivet("apply", "--yes", timeout: 600)
        }
        wiki.note("released \(tag)\n\(result.words)")
        return result
    }
}
