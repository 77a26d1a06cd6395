import EngineTypes
import Estate
import FoundationEssentials
import Planning
import Testing

@testable import Migration

@Suite struct RehearsalDecisionTests {
    private let front = PageRequest(host: "a.example", path: "/", source: .frontPage)

    private func response(_ status: Int, _ header: String = "Content-Type: text/html", body: [UInt8] = [])
        -> PageResponse
    {
        let bytes = Array("HTTP/1.1 \(status) X\r\n\(header)\r\n\r\n".utf8) + body
        return PageResponse(output: Data(bytes).base64EncodedString(), to: front, port: 8080)
    }

    private func page(_ text: String) -> PageResponse { response(200, body: Array(text.utf8)) }
    private func redirect(_ target: String) -> PageResponse { response(302, "location: \(target)") }

    private func kind(_ old: PageResponse, _ new: PageResponse) -> PageDifference.Kind? {
        PageDifference.between(old, and: new, to: front)?.kind
    }

    private func log(_ requests: [String], status: Int = 200) -> String {
        requests.map { "192.0.2.1 - - [01/Jan/2027:10:00:00 +0100] \"\($0) HTTP/1.1\" \(status) 5 \"-\" \"x\"\n" }
            .joined()
    }

    @Test(arguments: [401, 403, 404]) func `a closed path that opens is a difference of its own kind`(status: Int) {
        #expect(kind(response(status), page("members")) == .opened)
    }

    @Test func `an installer, an HTTPS loop and a missing part of the site are differences`() {
        for new in [
            redirect("/wp-admin/setup-config.php"), redirect("https://a.example/"), response(403), response(500),
        ] {
            #expect(kind(page("club"), new) == .status)
        }
        #expect(kind(redirect("/login"), redirect("http://a.example/login")) == .redirect)
        #expect(kind(response(200), response(200, "Content-Type: text/x-perl")) == .type)
    }

    @Test func `redirects are equal despite relative targets, the old port and session IDs`() {
        let old = redirect("https://a.example:8080/login?state=0a1b2c3d4e5f")
        #expect(old.head.location == "https://a.example/login?state=*")
        #expect(kind(old, redirect("/login?state=99ff88ee77dd")) == nil)
    }

    @Test func `a latin1 page that arrives in UTF-8 is a difference`() {
        let text = Array("one two three four five six seven eight nine ten F".utf8)
        let old = response(200, body: text + [0xf6, 0x68, 0x6e])
        let new = response(200, body: text + [0xc3, 0xb6, 0x68, 0x6e])
        #expect(PageDifference.between(old, and: new, to: front)?.new == "UTF-8")
    }

    @Test func `numbers may change, but other text in the same theme and an empty page may not`() {
        #expect(kind(page("1 note at 10:04"), page("1 note at 10:04\n2 note at 11:30")) == nil)
        let theme = "<style>a b c d e f g h i j k l m n o p q r s t u v w x y z</style>"
        #expect(kind(page(theme + "<p>Hello world</p>"), page(theme + "<p>Nothing found</p>")) == .content)
        #expect(kind(page("42"), page("")) == .content)
    }

    @Test func `a page that varies on the old server may vary as much in the estate`() {
        let difference = PageDifference.between(
            page("tip a b"),
            and: page("tip c d"),
            to: front,
            repeated: page("tip e f")
        )
        #expect(difference == nil)
    }

    @Test func `leaked source code is reported without its text`() throws {
        var report = RehearsalReport()
        report.differences = [try #require(PageDifference.between(page(""), and: page("<?php 'hunter'"), to: front))]
        let text = report.lines(accepting: report.decisions.map(\.name)).joined(separator: "\n")
        #expect(text.contains("(accepted)  https://a.example/  0 bytes     contains `<?php`"))
        #expect(!text.contains("hunter"))
    }

    @Test func `an accepted name does not cover another fault of the same page`() {
        let names = [404, 404, 500].map { PageDifference.between(page("a"), and: response($0), to: front)?.name }
        #expect(names[0] == names[1])
        #expect(names[0] != names[2])
    }

    @Test func `damaged output is no response, and early hints are skipped`() {
        for output in ["", "not base64", Data("SSH-2.0\r\n\r\n".utf8).base64EncodedString()] {
            #expect(PageResponse(output: output, to: front).head.status == 0)
        }
        #expect(response(103, body: Array("HTTP/2 204\r\n\r\n".utf8)).head.status == 204)
    }

    @Test func `logged requests that could change something are not chosen`() {
        let risky = [
            "GET /cgi-bin/notes?123", "POST /form", "GET /form", "GET /wp-cron.php", "GET /users/sign_out",
            "GET /l/0a1b2c3d4e5f", "GET http://other.example/", "GET /a/../b", "GET /a.php/b.png?x=1", "GET /\u{1b}[2J",
        ]
        let text = log(risky + ["GET /about", "GET /style.css?ver=6"]) + log(["GET /missing"], status: 404)
        #expect(RequestChoice.paths(inLog: text) == ["/about", "/style.css"])
    }

    @Test func `logged paths that the edge may refuse are not chosen`() {
        let text = log(["GET //about", "GET /%2Fabout", "GET /a/./b", "GET /about"])
        #expect(RequestChoice.paths(inLog: text) == ["/about"])
    }

    @Test func `one busy directory does not crowd out the rest of the site`() {
        let paths = RequestChoice.paths(inLog: log((1...100).map { "GET /a/\($0).jpg" } + ["GET /photos/mast.jpg"]))
        #expect(paths.count == 20)
        #expect(paths.contains("/photos/mast.jpg"))
    }

    @Test func `only the site's own embedded files are followed`() {
        let html = #"<link href='/a.css?v=1'><img src="b.png"><img src="//cdn.example/c.png"><a href="/page">"#
        #expect(RequestChoice.links(in: page(html), to: front).map(\.path) == ["/a.css", "/b.png"])
        #expect(RequestChoice.links(in: redirect("/doku.php?do=x"), to: front).isEmpty)
    }

    @Test func `each web server is found on its own port`() {
        let sockets = """
            LISTEN 0 511 0.0.0.0:8080 0.0.0.0:* users:(("nginx",pid=1,fd=5))
            LISTEN 0 511 [::]:8080 [::]:* users:(("nginx",pid=1,fd=6))
            LISTEN 0 511 192.0.2.1:443 *:* users:(("apache2",pid=2,fd=4))
            LISTEN 0 511 *:80 *:* users:(("apache2",pid=2,fd=3))
            """
        #expect(OldListener.all(in: sockets, of: ["nginx"]) == [OldListener(port: 8080)])
        let apache = [OldListener(port: 80), OldListener(address: "192.0.2.1", port: 443)]
        #expect(OldListener.all(in: sockets, of: ["apache2"]) == apache)
    }
}
