@testable import Estate
import FoundationEssentials
import Testing

@Suite struct RouteReadingTests {
    /// The base64 of a DER sequence of 129 zero bytes.
    private static let certificate = "MIGB" + String(repeating: "A", count: 172)

    private static func pem(_ body: String) -> String {
        "-----BEGIN CERTIFICATE-----\r\n\(body)\r\n-----END CERTIFICATE-----\r\n"
    }

    /// Checks an estate with the stack's routes on line 3, the edge on line 4 and the console on line 5.
    private func check(
        _ routes: String = "a.example: web:80",
        edge: String = "",
        ingress: String = "acme: { dns: off }",
        console: String = "console: { name: console.example, groups: { editors: [admin] } }"
    ) -> CheckResult {
        let text = """
            estate: test
            hosts: { box: { ssh: root@203.0.113.11, address: 10.0.0.2 } }
            stacks: { site: { compose: site.yaml, routes: { \(routes) } } }
            edge: { \(ingress), routes: { \(edge) } }
            \(console)
            """
        let files: [String: String] = [
            "site.yaml": "services: { web: { image: nginx } }", "page.html": "<p>Sorry</p>",
            "ca.pem": Self.pem(Self.certificate), "cut.pem": Self.pem("MIGBAAAA"),
        ]
        return EstateCheck.check(estateText: text, file: "trivet.yaml", files: FileSource(files), secretNames: nil)
    }

    private func valid(_ result: CheckResult) throws -> Estate {
        #expect(result.faults == [])
        return try #require(result.estate)
    }

    private func expectFault(_ result: CheckResult, _ words: String, line: Int) {
        let isReported = result.faults.contains { $0.line == line && $0.description.contains(words) }
        #expect(isReported, "\(words): \(result.faults)")
    }

    @Test func `a plain route has no rules and keeps its JSON`() throws {
        let estate = try valid(check())
        let json = #"[{"hostName":"a.example","port":80,"service":"web"}]"#
        let encoder = JSONEncoder()
        encoder.outputFormatting = .sortedKeys
        let encoded = try encoder.encode(estate.stacks[0].routes)
        let decoded = try JSONDecoder().decode([Route].self, from: encoded)
        #expect(String(decoding: encoded, as: UTF8.self) == json)
        #expect(decoded == estate.stacks[0].routes)
        #expect(estate.edgeRules.routes.isEmpty)
    }

    @Test func `keys are normalised, and each name is listed once`() throws {
        let estate = try valid(check("A.example/API/: web:80, a.example: web:80", edge: "'*.b.example': 10.0.0.9:80"))
        #expect(estate.routeKeys.map(\.description) == ["*.b.example", "a.example", "a.example/api"])
        #expect(estate.routeNames == ["*.b.example", "a.example", "console.example"])
    }

    @Test func `international names get the form that browsers send`() {
        let names: [String: String] = [
            "Wetter-München.example": "xn--wetter-mnchen-3ob.example", "straße.example": "xn--strae-oqa.example",
            "*.пример.рф": "*.xn--e1afmkfd.xn--p1ai", "例え.テスト": "xn--r8jz45g.xn--zckzah",
        ]
        for (name, ascii) in names { #expect(HostName.ascii(name) == ascii) }
        for name in ["u\u{308}.example", "ａ.example", "a\u{200b}.example", "ü_.example", "-ü.example", "*", ""] {
            #expect(HostName.ascii(name) == nil)
        }
    }

    @Test func `options, groups and files reach the rules`() throws {
        let routes = """
            a.example/x: { to: 'https://web:8443', trust: { root: ca.pem, name: web.lan }, strip: true, hsts: 1d, \
            upload: 1K, timeout: 1m, compress: true, log: false, http: true, headers: { A: '{env.HOME}', B: null } }
            """
        let edge = "b.example: { redirect: A.example/News/, temporary: true }, c.example: 'h2c://[2001:db8::9]:81'"
        let rules = try valid(check(routes, edge: edge, ingress: "acme: {}, page: page.html")).edgeRules
        var expected = RouteOptions()
        expected.scheme = .https
        expected.trust = .roots(certificates: [Self.certificate], name: "web.lan")
        expected.stripsPath = true
        expected.hstsSeconds = 86_400
        expected.uploadBytes = 1024
        expected.timeoutSeconds = 60
        expected.compresses = true
        expected.isLogged = false
        expected.servesHTTP = true
        expected.headers = ["A": "{env.HOME}"]
        expected.removedHeaders = ["B"]
        #expect(rules.options(of: "a.example/x") == expected)
        var redirect = RouteOptions.Redirect(target: "a.example/News", isTemporary: true)
        redirect.endsInSlash = true
        #expect(rules.options(of: "b.example").redirect == redirect)
        #expect(rules.options(of: "c.example").outside == RouteOptions.OutsideTarget(host: "2001:db8::9", port: 81))
        #expect(rules.groups == ["editors": ["admin"]])
        #expect(rules.page == "<p>Sorry</p>")
    }

    @Test func `longer routes inherit each guard until one replaces or waives it`() throws {
        let routes = """
            a.example: { to: web:80, login: [editors], allow: [192.0.2.1], open: [/hooks, /api/ping] }, \
            a.example/api: web:80, a.example/hooks/a: web:80, a.example/hooks/b: { to: web:80, login: [] }, \
            a.example/free: { to: web:80, login: off }, a.example/free/all: { to: web:80, allow: any }, \
            '*.b.example': { to: web:80, login: [admin] }, x.b.example: web:80
            """
        let rules = try valid(check(routes, ingress: "acme: {}, internal: ['*.b.example', x.b.example]")).edgeRules
        let expected: [String: String] = [
            "a.example/api": "editors|192.0.2.1/32|/api/ping", "a.example/hooks/a": "editors|192.0.2.1/32|/hooks/a",
            "a.example/hooks/b": "|192.0.2.1/32|-", "a.example/free": "-|192.0.2.1/32|-",
            "a.example/free/all": "-|-|-", "x.b.example": "admin|-|-",
        ]
        for (route, summary) in expected {
            let options = try #require(rules.routes[route])
            let lists: [[String]?] = [options.login, options.allow, options.openPaths]
            let words: [String] = lists.map { $0?.joined(separator: ",") ?? "-" }
            #expect(words.joined(separator: "|") == summary, "\(route)")
        }
    }

    @Test func `invalid and duplicate keys are rejected`() {
        let cases: [String: String] = [
            "a.example/*": "pattern", "a.example/{x}": "pattern", "a.example/%2e": "cannot match",
            "a.example/a b": "cannot match", "a.example/x/../y": "segment", "a.example//x": "segment",
            "a.example/.Trivet/x": "reserved", "a.*.example": "wildcard", "*.example": "wildcard",
            "a.example:80": "not a host name", "A.example/": "already a route of `site`",
            "console.example/x": "console's",
        ]
        for (key, words) in cases { expectFault(check(edge: "'\(key)': 10.0.0.9:80"), words, line: 4) }
        expectFault(check("Ü.example/X/: wbe:80"), "wbe", line: 3)
    }

    @Test func `a stack cannot take the host name of Grafana`() {
        let result = check(ingress: "internal: [a.example]", console: "monitoring: { grafana: a.example }")
        expectFault(result, "already a route of `monitoring.grafana`", line: 3)
    }

    @Test func `a suggested wildcard route can be pasted into the estate file`() throws {
        let estate = try valid(check(RouteOptions().line(key: "*.b.example", target: "web:80")))
        #expect(estate.routeNames.contains("*.b.example"))
    }

    @Test func `invalid options and combinations are rejected`() {
        let cases: [String: String] = [
            "login: null": "no value", "allow: null": "no value", "login: true": "expected a list",
            "login: ['a,b']": "not a valid name", "allow: []": "is empty", "allow: [office]": "not an IP address",
            "open: [/x]": "only to a route with a login", "login: [], open: [/]": "whole route",
            "login: [], http: true": "plain HTTP",
            "strip: true": "no path", "trust: any": "only to an HTTPS", "temporary: true": "only to a redirect",
            "redirect: b.example": "edge.routes", "timeout: 5s": "at least 15s", "upload: 0": "upload limit",
            #"headers: { A: "b\r\nC: d" }"#: "control character", "headers: { 'X-*': null }": "not a header name",
            "headers: { A: b, a: c }": "twice", "headers: { Content-Length: 1 }": "corrupt",
            "login: [], headers: { Cache-Control: public }": "shared caches",
        ]
        for (options, words) in cases { expectFault(check("a.example: { to: web:80, \(options) }"), words, line: 3) }
        expectFault(check("a.example/x: { to: web:80, login: [], open: [/y] }"), "not below", line: 3)
        expectFault(check("a.example: 'https://web:443'"), "without `trust`", line: 3)
        expectFault(check("a.example: 'tcp://web:22'"), "cannot use", line: 3)
        expectFault(check(edge: "b.example: { redirect: a.example, to: 10.0.0.9:80 }"), "combined", line: 4)
        for ending in ["/{env.HOME}", "/a b", "/?a", "/#a", ":0", ":65536", ":99999999999999999999"] {
            expectFault(check(edge: "b.example: { redirect: 'a.example\(ending)' }"), "redirect target", line: 4)
        }
        expectFault(check(console: "console: { name: c.example, groups: { a: [b], b: [] } }"), "is a group", line: 5)
        let overlap = check("'*.b.example': web:80, x.b.example: web:80", ingress: "internal: ['*.b.example']")
        expectFault(overlap, "would also restrict", line: 4)
    }

    @Test func `missing and damaged files are rejected`() {
        expectFault(check(ingress: "acme: {}, page: none.html"), "there is no file", line: 4)
        for file in ["cut.pem", "page.html"] {
            let result = check("a.example: { to: 'https://web:443', trust: { root: \(file), name: web } }")
            expectFault(result, "not a complete PEM certificate", line: 3)
        }
    }

    @Test func `a login requires HTTPS and the console`() {
        let result = check("a.example: { to: web:80, login: [admin] }", ingress: "port: 80", console: "")
        expectFault(result, "requires HTTPS", line: 3)
        expectFault(result, "requires the console", line: 3)
        expectFault(check("'*.b.example': { to: web:80, login: [] }"), "requires HTTPS", line: 3)
    }

    @Test func `an outside target is never a host itself, however it is spelled`() {
        let cases: [String: [String]] = [
            "loopback": [
                "127.9.0.1", "0.0.0.0", "169.254.1.1", "LocalHost", "a.localhost", "[::]", "[0:0::1]", "[fe80::1]",
                "[::ffff:7f00:1]", "127-0-0-1.host.trivet",
            ],
            "not a server's address": ["127.1", "2130706433", "0x7f000001", "012.0.0.2", "localhost.", "a@127.0.0.1"],
            "belongs to a host": ["10.0.0.2", "[::ffff:10.0.0.2]", "203.0.113.11", "box", "10.77.255.1", "172.30.0.1"],
            "return to the edge": ["a.example", "console.example"],
        ]
        for (words, hosts) in cases {
            for host in hosts { expectFault(check(edge: "b.example: 'http://\(host):81'"), words, line: 4) }
        }
    }

    @Test func `redirects are rejected only if they never end`() {
        let loops = [
            "b.example: { redirect: 'https://b.example' }", "b.example: { redirect: b.example/app }",
            "b.example: { redirect: c.example }, c.example/x: { redirect: b.example/X }",
            "'*.b.example': { redirect: www.b.example }",
        ]
        for edge in loops { expectFault(check(edge: edge), "never end", line: 4) }
        let ending = "a.example: { redirect: a.example/app }, a.example/old: { redirect: a.example }"
        #expect(check("a.example/app: web:80", edge: ending).faults == [])
    }

    @Test func `an open route to guarded pages is refused`() {
        let cases: [String: Bool] = [
            "b.example: web:80": true, "a.example/x: { to: web:80, strip: true }": true, "a.example: web:80": false,
            "b.example/x: web:80": false, "b.example: web:81": false, "b.example: { to: web:80, login: off }": false,
            "b.example: web:80, b.example/admin: { to: web:80, login: [] }": false,
        ]
        for (routes, isRefused) in cases {
            let faults = check("a.example/admin: { to: web:80, login: [admin] }, \(routes)").faults
            let hasFault = faults.contains { $0.problem.contains("without the guard") }
            #expect(hasFault == isRefused, "\(routes)")
        }
        let faults = check("a.example: { to: web:80, allow: [10.0.0.0/8] }, b.example: web:80").faults
        #expect(faults.contains { $0.remedy.contains("`allow: any`") })
    }

    @Test(arguments: [
        ("[10.0.0.0/24]", true), ("[192.0.2.1, 10.0.0.2]", true), ("[203.0.113.0/24]", true), ("[172.16.0.0/12]", true),
        ("[172.30.1.0/24]", true), ("[10.0.1.0/24]", false), ("['2001:db8::/32', 127.0.0.1]", false),
        ("[0.0.0.0/0]", false), ("any", false), ("[10.0.0.0/24], login: [admin]", false),
    ])
    func `an allow-list that admits containers gets one warning`(list: String, warns: Bool) {
        let result = check("a.example: { to: web:80, allow: \(list) }, a.example/x: web:80")
        let warnings = result.notes.filter { $0.level == .warning && $0.text.contains("containers of every stack") }
        #expect(result.faults == [])
        #expect(warnings.count == (warns ? 1 : 0))
    }
}
