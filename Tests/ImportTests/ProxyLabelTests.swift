import Estate
import Import
import TestSupport
import Testing

@Suite struct `The proxy settings of an added stack` {
    private static let withConsole = "edge: acme\nconsole: { name: console.example }\n"

    /// Builds a service from labels, one on each line. `R.` stands for Traefik's routers, and `M.` for its middleware.
    private static func service(_ labels: String, name: String = "web") -> String {
        let full = labels.replacing("R.", with: "traefik.http.routers.").replacing(
            "M.",
            with: "traefik.http.middlewares."
        )
        let items: [String] = full.split(separator: "\n").map { "'\($0)'" }
        return "  \(name): { image: a, expose: [80], labels: [\(items.joined(separator: ", "))] }\n"
    }

    private func addition(_ services: String, _ answers: StackAddition.Answers, edge: String, file: String = "") throws
        -> StackAddition
    {
        let estate = try #require(EstateReader.read(threeHosts + edge, file: "").value)
        let source = FileSource(["app/compose.yaml": "services:\n" + services, "app/a.conf": file])
        return StackAddition(name: "app", compose: "app/compose.yaml", to: estate, from: source, answers: answers)
    }

    /// Returns the routes as the estate file's reader sees them, without quotes.
    private func routes(
        _ services: String,
        _ answers: StackAddition.Answers = .init(),
        edge: String = Self.withConsole,
        file: String = ""
    ) throws -> String {
        let added = try addition(services, answers, edge: edge, file: file)
        let withStack = try #require(EstateText.adding(added.spec, to: threeHosts + edge))
        let text = try #require(EstateText.adding(redirects: added.redirects, to: withStack))
        let reading = EstateReader.read(text, file: "")
        let faults: [Fault] = added.faults + reading.faults
        #expect(faults == [])
        var lines: [String] = []
        for route in reading.value?.stack(named: "app")?.routes ?? [] {
            lines.append(route.options.line(key: route.key.description, target: "\(route.service):\(route.port)"))
        }
        for (key, options) in reading.value?.edgeRules.routes ?? [:] where !options.needsService {
            lines.append(options.line(key: key, target: ""))
        }
        return lines.sorted().joined(separator: "; ").replacing("\"", with: "")
    }

    @Test(arguments: [("web:80", true), ("{ to: web:80, login: [] }", false)])
    func `labels cause a warning until a route of any name has their guard`(target: String, warns: Bool) {
        let stack = "stacks: { app: { compose: app.yaml, routes: { b.test: \(target) } } }\n"
        let source = FileSource(["app.yaml": "services:\n" + Self.service(Self.router)])
        let text: String = threeHosts + Self.withConsole + stack
        let notes = EstateCheck.check(estateText: text, file: "trivet.yaml", files: source, secretNames: nil).notes
        let hasWarning = notes.contains { $0.text.contains("for another reverse proxy") }
        #expect(hasWarning == warns)
    }

    @Test func `a name that was open beside a guarded one is written as open on purpose`() throws {
        let services = Self.service(Self.router + "R.o.rule=Host(`b.test`)")
        let added = try addition(services, StackAddition.Answers(), edge: Self.withConsole)
        #expect(added.decisions.contains { $0.contains("replace its `login: off`") })
        #expect(try routes(services) == "a.test: { to: web:80, login: [] }; b.test: web:80")
    }

    private static let router = "R.r.rule=Host(`a.test`)\nR.r.middlewares=m@docker\n"
    private static let site = "caddy=a.test\ncaddy.reverse_proxy={{upstreams}}\n"

    static let translations: [(String, String)] = [
        ("R.r.rule=Host(`a.test`)\nR.r.entrypoints=lan,webSecure", "a.test: web:80"),
        (
            "R.r.rule=Host(`a.test`, `b.test`) && (Path(`/x`) || PathPrefix(`/x/`))",
            "a.test/x: web:80; b.test/x: web:80"
        ),
        (
            "traefik.a.frontend.rule=Host:a.test;PathPrefixStrip:/x/\ntraefik.a.port=81",
            "a.test/x: { to: web:81, strip: true }"
        ),
        (
            "caddy=a.test\ncaddy.handle_path=/x/*\ncaddy.handle_path.0_reverse_proxy={{upstreams 81}}",
            "a.test/x: { to: web:81, strip: true }"
        ),
        (
            "\(router)M.m.chain.middlewares=n\nM.n.ipAllowList.sourceRange=10.0.0.0/8",
            "a.test: { to: web:80, allow: [10.0.0.0/8] }"
        ),
        ("\(site)caddy.@out.not=remote_ip 10.0.0.0/8\ncaddy.abort=@out", "a.test: { to: web:80, allow: [10.0.0.0/8] }"),
        (
            "\(router)M.m.headers.stsSeconds=86400\nM.m.headers.frameDeny=true",
            "a.test: { to: web:80, headers: { x-frame-options: DENY }, hsts: 1d }"
        ),
        (
            "\(site)caddy.encode=gzip\ncaddy.header=-Server\ncaddy.request_body.max_size=5MiB",
            "a.test: { to: web:80, headers: { server: null }, upload: 5M, compress: true }"
        ),
        ("caddy=a.test\ncaddy.reverse_proxy={{upstreams https}}", "a.test: { to: https://web:443, trust: any }"),
        ("\(router)R.r.entrypoints=web\nR.s.rule=Host(`a.test`)\nR.s.tls=true", "a.test: web:80"),
        (
            "\(site)caddy_1=www.a.test\ncaddy_1.redir=https://a.test{uri} 301",
            "a.test: web:80; www.a.test: { redirect: a.test }"
        ),
        (
            "R.r.rule=Host(`a.test`) || Host(`www.a.test`)\nR.r.middlewares=m\nM.m.redirectregex.regex=^https://www\\.(.+)\nM.m.redirectregex.replacement=https://$${1}",
            "a.test: web:80; www.a.test: { redirect: a.test, temporary: true }"
        ),
    ]

    @Test(arguments: translations) func `become routes with options`(labels: String, expected: String) throws {
        #expect(try routes(Self.service(labels)) == expected)
    }

    static let unknown: [String] = [
        router, "\(router)M.m.basicauth.users=a", "\(router)M.m.plugin.a.b=c", "\(router)M.m.addprefix.prefix=/a",
        "\(router)M.m.ipwhitelist.sourcerange=lan", "R.r.rule=Host(`a.test`) && !PathPrefix(`/x`)",
        "R.r.rule=Host(`a.test`) && Header(`A`, `b`)", "R.r.rule=Host(`a.test`))", "R.r.tls.options=clients@file",
        "R.a.rule=Host(`a.test`)\nR.b.rule=Method(`POST`)\nR.b.middlewares=m", "traefik.frontend.auth.basic=a",
        "\(site)caddy.import=a", "\(site)caddy.handle=/x*\ncaddy.handle.respond=403", "caddy=a.test\ncaddy.import=a",
        "caddy=\ncaddy.reverse_proxy={{upstreams}}\ncaddy.forward_auth=a",
        "R.r.rule=Host(`a.test`)\nR.r.entrypoints=lan", "traefik.frontend.entryPoints=vpn",
    ]

    @Test(arguments: unknown, ["b.test", "b.test=web:80"])
    func `never give an open route if they are not understood`(labels: String, route: String) throws {
        let services = Self.service(labels)
        let answers = StackAddition.Answers(routes: [route])
        #expect(try routes(services, answers) == "b.test: { to: web:80, login: [] }")
        for edge in ["edge: acme\n", ""] { #expect(try routes(services, answers, edge: edge) == "") }
    }

    @Test(arguments: ["b.test", "b.test=web:80"]) func `keep paths and guards under a new name`(route: String) throws {
        let web = Self.service(
            "R.a.rule=Host(`a.test`)\nR.b.rule=Host(`a.test`) && PathPrefix(`/x`)\nR.b.middlewares=m"
        )
        let services = web + Self.service("R.c.rule=Host(`a.test`) && PathPrefix(`/api`)", name: "api")
        let answers = StackAddition.Answers(routes: [route])
        #expect(
            try routes(services, answers) == "b.test/api: api:80; b.test/x: { to: web:80, login: [] }; b.test: web:80"
        )
        #expect(try routes(services, answers, edge: "") == "")
    }

    @Test func `include the middleware of a bundled Traefik`() throws {
        let proxy = "  t: { image: traefik, labels: [traefik.http.middlewares.m.compress=true]"
        let start = Self.service(Self.router) + proxy
        let guarded = start + ", command: '--entrypoints.a.http.middlewares=sso@file' }"
        #expect(try routes("\(start) }") == "a.test: { to: web:80, compress: true }")
        #expect(try routes(guarded) == "a.test: { to: web:80, login: [], compress: true }")
    }

    @Test(arguments: [
        "{$NAME} {\n handle_path /x/* {\n reverse_proxy web:81\n }\n reverse_proxy web:80\n}",
        "upstream u { server web:80; } server { location / { proxy_pass http://u; } location /x/ { proxy_pass http://web:81/; } }",
    ])
    func `replace a bundled proxy with paths`(file: String) throws {
        let (image, place) = file.hasPrefix("{") ? ("caddy", "caddy/Caddyfile") : ("nginx", "nginx/conf.d/a.conf")
        let proxy = "p: { image: \(image), ports: ['443:443'], volumes: ['./a.conf:/etc/\(place)'] }"
        let services = "  web: { image: a }\n  \(proxy)"
        let found = try routes(services, .init(routes: ["a.test"]), file: file)
        #expect(found == "a.test/x: { to: web:81, strip: true }; a.test: web:80")
    }

    @Test func `include the path of Mastodon's streaming server`() throws {
        let services = "  web: { image: mastodon, expose: [3000] }\n  streaming: { image: mastodon-streaming }"
        let found = try routes(services, .init(routes: ["a.test"]))
        #expect(found == "a.test/api/v1/streaming: streaming:4000; a.test: web:3000")
    }

    @Test func `take a path, an international name and a login from the operator`() throws {
        let names = ["Bücher.test/Shop/"]
        let asked = StackAddition.Answers(routes: names, ask: { _ in "editors" })
        let given = StackAddition.Answers(routes: names).choosing(AdditionChoices(login: ["editors"]))
        let services = Self.service("a=b")
        for answers in [asked, given] {
            #expect(try routes(services, answers) == "xn--bcher-kva.test/shop: { to: web:80, login: [editors] }")
        }
        #expect(try addition(services, given, edge: "").faults.count == 2)
        #expect(try addition(services, .init(routes: ["a.test/*"]), edge: "").faults.count == 1)
    }
}
