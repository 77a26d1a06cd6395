import Estate
import TestSupport
import Testing

@Suite struct `A Compose file for one machine` {
    private func web(_ keys: String, _ rest: String = "", files: [String: String] = [:]) -> CheckResult {
        checked(files.merging(["compose.yaml": "services:\n  web: { image: a, \(keys) }\n\(rest)"]) { $1 })
    }

    @Test func `may mount an empty file and use Compose's names for restart policies`() {
        let web = web(
            "volumes: ['./a.css:/a'], deploy: { restart_policy: { condition: always } }",
            files: ["a.css": ""]
        )["web"]
        #expect(web?["configs"]?.items.count == 1)
        #expect(web?["deploy"]?["restart_policy"]?["condition"]?.text == "any")
    }

    @Test func `has configs for its files and volumes for its directories`() throws {
        let result = web(
            "user: '33', volumes: ['./run:/run.sh', './data/db:/db', './pages/:/pages:ro']",
            files: ["run": "#!/bin/sh", "pages/index.html": "Sun"]
        )
        let stack = try #require(result.stacks.first)
        #expect(
            stack.remarks == [
                "./data/db becomes the volume site_data-db", "./pages/ becomes the volume site_pages",
                "./run becomes a config",
            ]
        )
        #expect(stack.volumes.map(\.seed) == [nil, "pages"])
        #expect(stack.volumes.map(\.exclusive) == [true, false])
        #expect(stack.volumes.map(\.isReadOnly) == [nil, true])
        #expect(stack.volumes.last?.owner == "33")
        #expect(result["web"]?["configs"]?.items.first?["mode"]?.text == "\(0o555)")
    }

    @Test(arguments: [
        ("'./nginx.conf:/a'", "there is no file"), ("'./empty:/a'", "is empty"),
        ("'./a/b:/a', './a-b:/b'", "that name is already in use"),
        ("'~/data:/a'", "on this machine"),
    ])
    func `gets an error for a bind mount that cannot be converted`(volumes: String, words: String) {
        #expect(web("volumes: [\(volumes)]", files: ["empty": ""]).faults.map { $0.problem.contains(words) } == [true])
    }

    @Test(arguments: [
        ("./app.db:/a", "is a database"), ("./acme.json:/a", "for the service to fill"),
        ("./a.conf:/a:rw", "with `rw`"),
    ])
    func `gets an error for a single file that its service must write`(mount: String, words: String) {
        let files: [String: String] = ["app.db": "SQLite format 3\0rows", "acme.json": "", "a.conf": "a"]
        #expect(web("volumes: ['\(mount)']", files: files).faults.map { $0.problem.contains(words) } == [true])
        let source = String(mount.prefix { $0 != ":" })
        #expect(web("volumes: ['\(source):/a:ro']", files: files).faults.isEmpty)
    }

    @Test(arguments: [
        ("'./a/b:/b'", "'./a:/x'", "a /x, a-b /x/b"), ("'./a/b:/b'", "'./a:/x/:ro'", "a /x/ ro, a-b /x/b ro"),
        ("'./a/b:/b:ro'", "'./a:/x'", "a /x, a-b /x/b"), ("'./a/b:/b:ro'", "'./a:/x:ro'", "a /x ro"),
        ("'./ab:/b'", "'./a:/x'", "a /x"), ("'./a/b:/b'", "'./a:/x', './e:/x/b'", "a /x, e /x/b"),
        ("'./a/b/d:/d'", "'./a:/x', './a/b:/x/b:ro'", "a /x, a-b /x/b ro, a-b-d /x/b/d ro"),
        ("'./a/b:/b'", "'.:/x:ro'", "files /x ro, a-b /x/a/b ro"),
    ])
    func `shares a changing directory with the services that mount one around it`(
        first: String,
        second: String,
        expected: String
    ) {
        let result = web("volumes: [\(first)]", "  other: { image: a, volumes: [\(second)] }", files: ["a/b/c": "c"])
        #expect(result.faults.isEmpty, "\(result.faults)")
        let mounts: [YAMLNode] = result["other"]?["volumes"]?.items ?? []
        let found: [String] = mounts.map { (mount: YAMLNode) -> String in
            let source: String = mount["source"]?.text ?? ""
            let target: String = mount["target"]?.text ?? ""
            return mount["read_only"] == nil ? "\(source) \(target)" : "\(source) \(target) ro"
        }
        #expect(found.joined(separator: ", ") == expected)
    }

    @Test(arguments: [
        (
            "labels: { traefik.frontend.rule: 'Host:a.example,b.example', traefik.port: 81 }",
            "{ a.example: web:81, b.example: web:81 }"
        ),
        (
            "labels: { traefik.http.routers.r.rule: 'Host(`a.example`)', traefik.http.routers.r.service: z, "
                + "traefik.http.services.a.loadbalancer.server.port: 1, traefik.http.services.z.loadbalancer.server.port: 2 }",
            "{ a.example: web:2 }"
        ),
        (
            "labels: { traefik.http.routers.r.rule: 'Host(`a.example`)', traefik.http.routers.r.middlewares: authelia }",
            "is open to everyone"
        ),
        (
            "labels: { caddy_1: 'https://a.example', caddy_1.reverse_proxy: '{{upstreams 3000}}' }",
            "{ a.example: web:3000 }"
        ),
        ("environment: [VIRTUAL_HOST=a.example], expose: [8000]", "{ a.example: web:8000 }"),
    ])
    func `gets a note with its proxy's routes, and does not need the proxy's network`(keys: String, words: String) {
        let result = web(
            "\(keys), networks: [proxy, db]",
            "networks: { proxy: { external: true }, db: { external: true } }"
        )
        #expect(result.notes.contains { $0.text.contains(words) }, "\(result.notes)")
        #expect(result.stacks.first?.proxyNetworks == ["proxy"])
    }

    @Test func `is deployed in rounds around its jobs, which may use the volumes of its services`() {
        let result = web(
            "volumes: ['./data:/d'], depends_on: { migrate: { condition: service_completed_successfully } }",
            "  migrate: { image: a, volumes: ['./data:/d'], depends_on: [db] }\n  db: { image: b }\n  proxy: { image: c, depends_on: [web] }"
        )
        #expect(result.stacks.first?.rounds.map { $0.map(\.name) } == [["db"], ["migrate"], ["proxy", "web"]])
        let job = result["migrate"]?["deploy"]
        #expect(job?["mode"]?.text == "replicated-job")
        #expect(job?["update_config"] == nil)
        #expect(web("depends_on: { web: { condition: service_completed_successfully } }").faults.count == 1)
    }

    @Test(arguments: [
        ("tty: true", "on-failure"), ("restart: always", "any"), ("ports: [80]", nil),
        ("healthcheck: { test: a }", nil),
        ("deploy: { replicas: 2 }", nil), ("deploy: { restart_policy: { delay: 1h } }", nil),
        ("deploy: { replicas: 1 }", nil), ("deploy: { resources: { limits: { memory: 1G } } }", "on-failure"),
        ("deploy: { mode: replicated-job }", "none"),
    ])
    func `restarts a service after a successful exit only if it looks like a server`(keys: String, condition: String?) {
        #expect(web(keys)["web"]?["deploy"]?["restart_policy"]?["condition"]?.text == condition)
    }

    @Test func `gets a warning for an image that only Discourse's launcher has`() {
        let result = checked(["compose.yaml": "services: { web: { image: local_discourse/app } }"])
        #expect(result.notes.contains { $0.level == .warning && $0.text.contains("examples/reference/discourse.md") })
    }
}
