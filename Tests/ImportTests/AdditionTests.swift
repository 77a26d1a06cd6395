import Estate
import Import
import TestSupport
import Testing

@Suite struct `Adding a Compose file` {
    private func add(_ files: [String: String], routes: [String] = ["app.example"], answer: String = "") throws -> (
        StackAddition, CheckResult
    ) {
        let estate = try #require(EstateReader.read(threeHosts, file: "trivet.yaml").value)
        let addition = StackAddition(
            name: "app",
            compose: "app/compose.yaml",
            to: estate,
            from: FileSource(files),
            answers: .init(routes: routes) { _ in answer }
        )
        let text = try #require(EstateText.adding(addition.spec, to: threeHosts))
        return (
            addition,
            EstateCheck.check(
                estateText: text,
                file: "",
                files: FileSource(files).below(addition.written),
                secretNames: nil
            )
        )
    }

    @Test func `refuses a file for Discourse's launcher with one error`() throws {
        let file = "templates: [templates/web.template.yml]\nexpose: ['80:80']\nrun: [{ exec: cd $home }]"
        let faults = try add(["app/compose.yaml": file]).0.faults
        #expect(faults.map(\.problem) == ["this is a file for Discourse's launcher, not a Compose file"])
    }

    @Test func `makes passwords, asks for other values, and puts a route in the place of a port`() throws {
        let compose = """
            services:
              db: { image: b, ports: ["3306:3306"], environment: [MYSQL_PASSWORD=], volumes: ["db:/db", "/etc/timezone:/etc/timezone:ro"] }
              web: { image: a, ports: ["8080:80", "2222:22"], environment: [MYSQL_PASSWORD=, A=$JWT_SECRET, B=$SMTP_PASSWORD, TZ=$TZ] }
            volumes: { db: { driver: local } }
            """
        let (addition, result) = try add(["app/compose.yaml": compose], answer: "typed")
        #expect(addition.spec.routes == [Route(hostName: "app.example", service: "web", port: 80)])
        #expect(
            addition.secrets.mapValues { $0.reveal().count } == [
                "app-mysql-password": 32, "app-jwt-secret": 32, "app-smtp-password": 5,
            ]
        )
        #expect(result["web"]?["environment"]?["TZ"]?.text == "typed")
        #expect(result["db"]?["environment"]?["MYSQL_PASSWORD"]?.text == "secret-app-mysql-password")
        #expect(result["web"]?["ports"]?.items.map { $0["published"]?.text } == ["2222", nil])
        #expect(result.stacks.first?.volumes.map(\.name) == ["app_db"])
        #expect(result["db"]?["volumes"]?.items.map { $0["source"]?.text } == ["db", "/dev/null"])
    }

    @Test(arguments: [("postgres:18", true), ("postgres", true), ("postgres:17", false)])
    func `lets PostgreSQL 18 start with the mount of earlier versions`(image: String, isChanged: Bool) throws {
        let compose = """
            services:
              db: { image: "\(image)", volumes: ["db:/var/lib/postgresql/data"] }
              web: { image: a, ports: ["8080:80"] }
            volumes: { db: {} }
            """
        let (addition, result) = try add(["app/compose.yaml": compose])
        #expect(addition.faults.isEmpty && result.faults.isEmpty)
        #expect(result["db"]?["environment"]?["PGDATA"]?.text == (isChanged ? "/var/lib/postgresql/data" : nil))
    }

    @Test func `leaves the other ports as they are written, also after an edit`() throws {
        let ports = "'3000:3000', '127.0.0.1:9001:9001', { target: 8404, published: 8404, host_ip: 100.64.0.5 }"
        let files = ["app/compose.yaml": "services: { web: { image: a, ports: [\(ports)] } }"]
        let (addition, result) = try add(files, routes: ["app.example=web:3000"])
        #expect(result["web"]?["ports"]?.items.map { $0["published"]?.text } == ["9001", "8404", nil])
        #expect(!result.notes.contains { $0.text.contains("the firewall blocks") })
        let edited = FileSource(["app/compose.yaml": "services: { web: { image: a, ports: [\(ports), '25:25'] } }"])
        let estate = try #require(result.estate)
        let read = ComposeReader.read(
            stack: addition.spec,
            of: estate,
            files: edited.below(addition.written),
            secrets: [:]
        )
        #expect(read.stack?.services.first?.fixedPorts.map(\.description) == ["9001", "8404", "25"])
    }

    @Test func `removes a reserved port from a range, or from the long syntax`() throws {
        let ports = "'21-23:21-23', { target: 81, published: 80 }"
        let files = ["app/compose.yaml": "services: { web: { image: a, ports: [\(ports)] } }"]
        let (_, result) = try add(files, routes: ["app.example=web:3000"])
        #expect(result["web"]?["ports"]?.items.map { $0["published"]?.text } == ["21", "23", nil])
    }

    @Test func `sets or names a variable that reaches another service through localhost`() throws {
        let compose = """
            services:
              web: { image: a, ports: ["3000:3000"], environment: { S3_ENDPOINT: "http://localhost:9090/media" } }
              store: { image: b, ports: ["9090:9000"] }
            """
        let files = ["app/compose.yaml": compose]
        let (named, _) = try add(files, routes: ["app.example=web:3000"])
        #expect(named.decisions.contains { $0.contains("S3_ENDPOINT") && $0.contains("--route NAME=store:9000") })
        let (_, routed) = try add(files, routes: ["app.example=web:3000", "files.example=store:9000"])
        #expect(routed["web"]?["environment"]?["S3_ENDPOINT"]?.text == "http://files.example/media")
    }

    @Test(
        arguments: [
            ("/srv/notes/data:/data", "data"), ("/opt/pg:/var/lib/postgresql/data", "pg"),
            ("/path/to/config:/config", "config"),
            ("/srv/notes/data:/data:ro", nil), ("/var/run/docker.sock:/var/run/docker.sock", nil),
            ("/etc/app:/config", nil),
            ("/mnt/storage:/data", nil), ("/srv/app/music:/data", nil), ("/srv/app/a.conf:/data/a.conf", nil),
            ("/srv/app:/app", nil), ("/srv/full/data:/data", nil),
        ] as [(String, String?)]
    )
    func `turns a host path into a volume if it is the application's own data`(mount: String, volume: String?) throws {
        let compose = "services: { web: { image: a, volumes: ['\(mount)'] } }"
        let files = ["app/compose.yaml": compose, "/srv/full/data/rows": "1"]
        let (addition, result) = try add(files, routes: ["app.example=web:80"])
        let path = String(mount.prefix { $0 != ":" })
        #expect(result["web"]?["volumes"]?.items.first?["source"]?.text == (volume ?? path))
        #expect(addition.remarks.contains { $0.contains("\(path) becomes the volume") } == (volume != nil))
    }

    @Test func `gives all mounts of a host path the same volume, and leaves nested paths`() throws {
        let compose = """
            services:
              db: { image: a, volumes: ["/srv/a/data:/data", "/srv/b/data:/b", "/srv/b/data/db:/c", "bound:/d"] }
              web: { image: a, volumes: ["/srv/a/data/:/data:ro"] }
            volumes: { bound: { driver: local, driver_opts: { type: none, o: bind, device: /srv/c/state } } }
            """
        let (_, result) = try add(["app/compose.yaml": compose], routes: ["app.example=web:80"])
        #expect(result.stacks.first?.volumes.map(\.name) == ["app_bound", "app_data"])
        let mount = result["web"]?["volumes"]?.items.first
        #expect(mount?["source"]?.text == "data")
        #expect(mount?["read_only"]?.text == "true")
    }

    @Test func `writes the routes of labels, but none that another proxy protects`() throws {
        let compose = """
            services:
              web: { image: a, labels: { caddy: a.example, caddy.reverse_proxy: "{{upstreams 81}}" } }
              admin: { image: a, labels: { caddy: b.example, caddy.reverse_proxy: "{{upstreams}}", caddy.basicauth.ann: x } }
            """
        #expect(try add(["app/compose.yaml": compose], routes: []).0.spec.routes.map(\.hostName) == ["a.example"])
    }

    @Test(arguments: [
        "", "replicas: 2", "mode: global", "update_config: { order: start-first }",
        "replicas: 2, placement: { max_replicas_per_node: 1 }",
    ])
    func `keeps a shared volume exclusive, and its services on one host`(deploy: String) throws {
        let (_, result) = try add([
            "app/compose.yaml": "services: { a: &a { image: a, volumes: ['./d:/d'], deploy: { \(deploy) } }, b: *a }"
        ])
        #expect(result.faults == [])
        #expect(result.stacks.first?.volumes.map(\.exclusive) == [true])
        #expect(result["b"]?["deploy"]?["update_config"]?["order"]?.text == "stop-first")
        let constraints = result["b"]?["deploy"]?["placement"]?["constraints"]?.items.map(\.text)
        #expect(constraints?.first == "node.labels.trivet.volume.app_d==yes")
    }

    @Test(arguments: [
        [
            "app/compose.yaml": """
            services:
              web:
                image: a
                environment: [SERVICE_URL_WEB_3000, URL=$SERVICE_URL_WEB, WORD=$SERVICE_PASSWORD_64_DB]
                volumes: ["data:/data", { type: bind, source: ./a.conf, target: /a.conf, content: $own }]
            """
        ],
        [
            "app/compose.yaml":
                "services: { web: { image: a, env_file: .env, volumes: ['../files/a.conf:/a.conf', './data:/data'] } }",
            "app/template.toml": """
            [variables]
            main = "${domain}" # its name
            password = "${password:64}"
            [config]
            env = ["URL=https://${main}", 'WORD="${password}"']
            [[config.domains]]
            serviceName = "web"
            port = 3_000
            host = "${main}"
            [[config.mounts]]
            filePath = "../../a.conf"
            content = \"""
            $own\"""
            """,
        ],
        [
            "app/compose.yaml": """
            services:
              app_proxy: { environment: { APP_HOST: app_web_1, APP_PORT: $APP_WEB_PORT } }
              web:
                image: a
                environment: { URL: "https://$APP_DOMAIN", WORD: $APP_SEED }
                volumes: ["${APP_DATA_DIR}/data:/data", "${APP_DATA_DIR}/a.conf:/a.conf"]
            """, "app/exports.sh": "export APP_WEB_PORT=\"3000\"", "app/a.conf": "$own",
        ],
    ])
    func `does what Coolify, Dokploy and Umbrel would do`(files: [String: String]) throws {
        let (addition, result) = try add(files)
        #expect(addition.faults == [])
        #expect(addition.spec.routes == [Route(hostName: "app.example", service: "web", port: 3000)])
        #expect(result["web"]?["environment"]?["URL"]?.text == "https://app.example")
        #expect(addition.secrets.values.map { $0.reveal().count } == [64])
        #expect(!addition.written.keys.contains { $0.hasPrefix("..") })
        #expect(result.stacks.first?.attachments.map(\.content) == ["$own"])
        #expect(result.stacks.first?.volumes.map(\.name) == ["app_data"])
        #expect(try add(files, routes: []).0.faults.map { $0.remedy.contains("--route") } == [true])
    }

    @Test(
        arguments: [
            "", "stacks:", "stacks: {}", "stacks: { a: { compose: a } }",
            "stacks: # ours\n    a:\n        compose: a\nedge: acme\n",
        ],
        ["\n", "\r\n"]
    )
    func `leaves the rest of the estate file as it stands`(stacks: String, end: String) throws {
        let saved = ("\u{feff}" + threeHosts + stacks).replacing("\n", with: end)
        let before = try TextFile.decode(Array(saved.utf8), named: "trivet.yaml")
        let spec = StackSpec(
            name: "new",
            compose: "b c",
            environment: [.init(name: "A", value: .secret(SecretReference("a")))]
        )
        let after = try #require(EstateText.adding(spec, to: before))
        #expect(EstateReader.read(after, file: "").value?.stack(named: "new") == spec)
        #expect(after.difference(from: before).removals.isEmpty)
    }
}
