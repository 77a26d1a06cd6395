import FoundationEssentials
import Hosts
import Planning
import Systems
import Testing

extension EndToEnd.Updates {
    private static let check =
        #"healthcheck: { test: [CMD, answers, "80", /healthz], interval: 1s, retries: 3, start_period: 5s }"#

    @Test func `a pushed image is deployed automatically, and a broken one stays rejected after a deployment`()
        async throws
    {
        let lab = try await Labs.shared.weather()
        let image = "\(TestLab.images)/weather/site:1"
        try await lab.restoring {
            let first = try await lab.update(of: "site_web", "is current") { $0.state == .current }.image
            try await lab.push(image, from: first, "")
            let second = try await lab.update(of: "site_web", "has the new image") {
                $0.image != first && $0.reason?.contains("is running; monitoring it") == true
            }.image
            try await lab.push(image, from: first, "CMD false")
            let refused = try await lab.update(of: "site_web", "is refused") { $0.state == .refused }
            #expect(refused.image == second)
            try await lab.trivet("status").says("refused: 1 → build")
            try await lab.trivet("deploy", "site", "--yes").expect(0).says("Nothing to do")
            try await lab.expectToServe()
            try await lab.on(
                lab.names[0],
                "docker pull -q \(second) && docker tag \(second) \(image) && docker push -q \(image)"
            ).expect(0)
        }
    }

    @Test func `bad images are rejected and reported once, despite a deployment and the loss of the leader`()
        async throws
    {
        let lab = try await Labs.shared.weather()
        let phone = try await Phone.start(beside: lab)
        try await lab.restoring {
            try await lab.pushShop("one")
            try lab.write(
                "stacks/shop.yaml",
                "services:\n  web: { image: \(TestLab.images)/shop:1, deploy: { replicas: 2 }, \(Self.check) }\n"
            )
            try await lab.trivet("secret", "set", "telegram", input: Phone.token).expect(0)
            try await Self.addShop(
                "update: { when: auto, trial: 75s }",
                more: phone.settings.replacing("  dead_man: !secret dead-man\n", with: ""),
                to: lab
            )
            for (page, start, words) in [
                ("", "sleep 999;", "health check"), ("http_response_code(500);", "", "server errors"),
                ("", "timeout 60", "exit code 124"),
            ] {
                try await lab.pushShop("bad", page: page, start: start)
                try await lab.update(of: "shop", "is refused: \(words)", within: 270) {
                    $0.state == .refused && $0.reason?.contains(words) == true
                }
                #expect(try await lab.shop() == "one")
                try await phone.gets(words, within: .seconds(90))
            }
            try await lab.pushShop("two")
            try await lab.update(of: "shop", "begins") { $0.last?.outcome == nil }
            let leader = try await lab.leader()
            try await lab.lab("kill", leader)
            try await eventually("another host leads", within: .seconds(60)) { try await lab.leader() != leader }
            try await lab.lab("start", leader)
            try await lab.becomesWell(within: .seconds(180))
            try await lab.update(of: "shop", "serves", within: 240) {
                $0.state == .current || $0.reason?.contains("new image is running") == true
            }
            try lab.edit("stacks/shop.yaml", "replicas: 2", "replicas: 3")
            try await lab.trivet("deploy", "shop", "--yes").expect(0)
            #expect(try await lab.shop() == "two")
            try await lab.trivet("update", "rollback", "shop").expect(0)
            #expect(try await lab.shop() == "one")
            let messages = try await phone.messages().filter { $0.contains("shop_web") }
            #expect(messages.count == 3, "\(messages)")
        }
        try await phone.stop()
    }

    @Test func `a slow start without a health check is awaited, and an outdated copy cannot remove the stack`()
        async throws
    {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            try await lab.pushShop("one")
            try lab.write("stacks/shop.yaml", "services:\n  web: { image: \(TestLab.images)/shop:1 }\n")
            try await Self.addShop("update: { when: notify, trial: 10s }", to: lab)
            try await eventually("the shop responds", within: .seconds(30)) { try await lab.shop() == "one" }
            try await lab.pushShop("two", start: #"sh -c 'sleep 60; exec "$@"' slow"#)
            try await lab.trivet("update", "shop", "--check").expect(0)
            try await lab.trivet("update", "list", "shop", "--now", "--yes").expect(0).says("waiting for it to accept")
            #expect(try await lab.shop() == "two")

            let outdated = ["TRIVET_ESTATE": "\(lab.kept)/trivet.yaml"]
            try await lab.trivet("apply", "--yes", environment: outdated).expect(4)
                .says("Another checkout", "lacks the stack shop", "--allow-removals")
            try await lab.trivet("deploy", "almanac", "--yes", "--allow-removals", environment: outdated).expect(0)
            #expect(try await lab.shop() == "two")
            try await lab.trivet("apply", "--yes", "--allow-removals", environment: outdated).expect(0)
            try await lab.trivet("plan").expect(0).says("Another checkout", "stack shop: deploy")
        }
    }

    @Test func `one host pulls from an external registry, and can roll back to an image that was deleted there`()
        async throws
    {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            try await Self.startOtherRegistry(in: lab)
            try await lab.pushShop("one", to: "other.example:5001/shop:1.0")
            try lab.write(
                "stacks/shop.yaml",
                "services:\n  web: { image: 'other.example:5001/shop:1.0', deploy: { replicas: 3 }, \(Self.check) }\n"
            )
            try await Self.addShop("published: true, update: { when: auto, tags: 1.x, trial: 3s }", to: lab)
            try await lab.on(lab.names[0], "rm -r /srv/trivet/other/docker/registry/v2/repositories/shop/_manifests")
                .expect(0)
            for tag in ["1.1", "2.0"] { try await lab.pushShop(tag, to: "other.example:5001/shop:\(tag)") }
            let hook = try await lab.trivet("update", "hook").expect(0).lines[0]
            #expect(
                try await lab.visit(hook, at: lab.hosts[1].outside, root: lab.publicRoot(), ["-X", "POST"]).code == 200
            )
            try await lab.trivet("update", "--check").expect(0).says("1.0 → 1.1", "waiting time")
            try await lab.trivet("update", "skip", "shop").expect(0)
            try await lab.trivet("update", "shop", "--now").expect(4).says("skipped it")
            try await lab.trivet("update", "apply", "shop", "--yes", "--format", "json").expect(0)
            #expect(try await lab.shop() == "1.1")
            try await lab.on(lab.names[0], "docker service ls | grep shop_web").says("trivet-copy")
            try await lab.trivet("plan", "--exit-code").expect(0)
            try await lab.onAll(
                "systemctl stop other; docker container prune -f; docker images -q 'other.example:5001/shop' | xargs -r docker rmi -f; true"
            )
            try await lab.trivet("update", "rollback", "shop").expect(0)
            #expect(try await lab.shop() == "one")
            try await lab.on(lab.names[0], "rm -r /srv/trivet/other").expect(0)
        }
    }

    /// Serves `other.example:5001` on every host, from the shared folder `/srv/trivet/other`.
    static func startOtherRegistry(in lab: TestLab) async throws {
        let place = "/srv/trivet/other"
        try await lab.on(
            lab.names[0],
            """
            mkdir -p \(place) && cd \(place) && openssl req -x509 -noenc -keyout key -out ca.crt -subj /CN=other -addext subjectAltName=DNS:other.example
            echo "{ version: 0.1, storage: { filesystem: { rootdirectory: $PWD } }," > settings
            echo "  http: { addr: '127.0.0.1:5001', tls: { key: $PWD/key, certificate: $PWD/ca.crt } } }" >> settings
            """
        ).expect(0)
        try await lab.onAll(
            """
            echo 127.0.0.1 other.example >> /etc/hosts; install -Dt /etc/docker/certs.d/other.example:5001 \(place)/ca.crt
            systemctl stop other; systemd-run -q --collect -u other docker-registry serve \(place)/settings
            """
        )
        // Docker keeps what it has read in /etc/hosts for a few seconds.
        for host in lab.names {
            try await eventually("\(host) reaches the registry", within: .seconds(30)) {
                try await lab.on(host, "docker pull other.example:5001/none").words.contains("manifest unknown")
            }
        }
    }

    @Test func `a bad migration is undone with its database, and a volume that two stacks share`() async throws {
        let lab = try await Labs.shared.weather()
        try await Vault.beside(lab) { vault in
            try await lab.restoring {
                let page = "echo sql('SELECT SUM(price) FROM orders')->fetch_row()[0], file_get_contents('/data/note');"
                let first =
                    "sql('CREATE OR REPLACE TABLE orders (id INT PRIMARY KEY, price INT)'); file_put_contents('/data/note', ' kept ');"
                try await lab.pushShop("one", page: page, migration: first)
                try await Self.addShopWithData(to: lab)
                try lab.write("trivet.yaml", try lab.read("trivet.yaml") + "\nbackup: \(vault.place)\n")
                try await lab.trivet("backup", "init", "--yes").expect(0)
                try await lab.trivet("backup", "run", "db/shop").expect(0)
                try await lab.say("INSERT INTO shop.orders VALUES (1, 40), (2, 2)", on: "merlin")
                try await lab.pushShop(
                    "two",
                    page: page,
                    migration: "sql('ALTER TABLE orders DROP price'); file_put_contents('/data/note', 'ruined');"
                )
                try await lab.update(of: "shop", "is stranded", within: 180) { $0.last?.isStranded == true }
                try await lab.trivet("update", "rollback", "shop_web", "--with-data").expect(4).says(
                    "written since: orders",
                    "written since: note",
                    "till_app"
                )
                for _ in 1...2 {
                    try await lab.trivet("update", "rollback", "shop_web", "--with-data", "--yes", timeout: 500).expect(
                        0
                    )
                }
                #expect(try await lab.shop() == "42 kept one")
                try await lab.on("merlin", "cat /srv/trivet/volumes/shop_data_after_*/note").says("ruined")
                try await lab.trivet("deploy", "shop", "--yes").expect(0).says("Nothing to do")
            }
        }
    }

    @Test func `tasks return to a host that was off without a failed request, and an exclusive volume stays`()
        async throws
    {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            try lab.write(
                "stacks/shop.yaml",
                "services:\n  web: { image: \(TestLab.images)/weather/almanac:1, deploy: { replicas: 3 }, \(Self.check) }\n"
            )
            try lab.edit("trivet.yaml", "rebalance: off", "rebalance: 20s")
            try await Self.addShop("update: off", to: lab)
            try await lab.lab("kill", "osprey")
            try await eventually("the others run all", within: .seconds(90)) {
                guard try await lab.places(of: "shop_web").count == 3 else { return false }
                return try await lab.serves(through: ["kestrel"])
            }
            let station = try await lab.containers().first { $0.service == "station" }?.id
            try await lab.lab("start", "osprey")
            let poll = [
                "netns", "exec", "tl\(lab.number)-kestrel", "\(UnderTest.project)/Tests/Drills/clients/poll",
                lab.hosts[0].private,
                "shop.example", "--for", "80", "--wait", "5",
            ]
            async let visits = Shell.check(Command("ip", poll, timeout: 120))
            try await eventually("each host has one", within: .seconds(180), every: .seconds(2)) {
                try await lab.places(of: "shop_web").sorted() == lab.names
            }
            let counts = try await visits.output.split(separator: " ")
            #expect(counts[1] == "0")
            #expect(try await lab.containers().map(\.id).contains(station ?? ""))
            try await lab.trivet("rebalance", "--yes").expect(0)
            try await lab.trivet("plan", "--exit-code").expect(0)
        }
    }

    private static func addShop(_ keys: String, more: String = "", to lab: TestLab) async throws {
        try lab.write(
            "trivet.yaml",
            try lab.read("trivet.yaml")
                + "  shop: { compose: stacks/shop.yaml, routes: { shop.example: 'web:80' }, \(keys) }\n" + more
        )
        let applied = try await lab.trivet("apply", "--yes")
        try #require(applied.succeeded, "\(applied.words.suffix(2000))")
    }

    /// Deploys a shop with a database, a migration, and a volume that a second stack uses too.
    private static func addShopWithData(to lab: TestLab) async throws {
        let common =
            "image: \(TestLab.images)/shop:1, environment: { PASSWORD: '${PASSWORD}' }, volumes: ['data:/data']"
        try lab.write(
            "stacks/shop.yaml",
            """
            services:
              migrate: { \(common), command: php /migrate.php }
              web: { \(common), depends_on: { migrate: { condition: service_completed_successfully } }, \(Self.check) }
            volumes: { data: {} }
            """
        )
        try lab.write(
            "stacks/till.yaml",
            "services:\n  app: { image: \(TestLab.images)/shop:1, volumes: ['data:/data'] }\nvolumes: { data: { name: shop_data, external: true } }\n"
        )
        try await lab.trivet("secret", "set", "shop", input: "shop-of-the-tests").expect(0)
        try lab.edit("trivet.yaml", "  databases:\n", "  databases:\n    shop: { password: !secret shop }\n")
        let shared = "volumes: { data: { exclusive: false } }"
        try await Self.addShop(
            "update: auto, env: { PASSWORD: !secret shop }, \(shared)",
            more: "  till: { compose: stacks/till.yaml }\n",
            to: lab
        )
    }
}
