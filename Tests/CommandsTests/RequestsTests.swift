import Estate
import Operations
import Systems
import Testing

@testable import Commands

struct RequestsTests {
    @Test(arguments: [
        ("A.example", "a.example a.example/api"), ("a.example/", "a.example"), ("a.example/api/", "a.example/api"),
        ("x.b.example", "*.b.example"), ("c.example", ""),
    ])
    func `a host name selects all of its routes`(text: String, expected: String) {
        let known = [RouteKey("a.example"), RouteKey("a.example/api"), RouteKey("*.b.example")]
        var query = RequestQuery()
        try? RequestsClient.restrict(&query, to: text, among: known)
        #expect(query.routes.joined(separator: " ") == expected)
    }

    @Test func `a status filter takes codes and classes`() {
        let expected: [ClosedRange<Int>] = [404...404, 500...599]
        #expect(RequestQuery.statusRanges("404,5XX") == expected)
        for text in ["", "5", "6xx", "xx5", "50x", "404,"] { #expect(RequestQuery.statusRanges(text) == nil) }
    }

    @Test func `a visitor cannot control the terminal`() {
        var request = VisitorRequest()
        request.path = "/\u{1b}[2J\u{9b}"
        #expect(request.cells.last == " /^[[2J\u{FFFD}")
    }

    @Test func `the log settings are read, and all their faults are reported`() {
        let head = "estate: test\nhosts: { a: local }\nlogs: "
        let logs = EstateReader.draft(of: head + "{ requests: off, keep: 2d }")?.logs
        #expect(logs?.requests == LogSettings.Detail.off)
        #expect(logs?.keepSeconds == 172_800)
        #expect(EstateReader.read(head + "{ requests: all, keep: 1h, size: 1 }", file: "").faults.count == 3)
    }
}
