import FoundationEssentials
import Planning
import Platform
import Systems
import Testing

@testable import Commands

@Suite struct `Times on the command line` {
    /// The clocks of Berlin, at 14:00 on 22 December 2026.
    private let times = TimeArgument(now: Date(timeIntervalSince1970: 1_797_944_400)) {
        (1_774_746_000..<1_792_890_000).contains($0) ? 7200 : 3600
    }

    @Test(arguments: [
        ("14:00:00", "2026-12-22T13:00:00"), ("23:50", "2026-12-21T22:50:00"), ("2026-12-20", "2026-12-19T23:00:00"),
        ("2026-07-20 09:15:07", "2026-07-20T07:15:07"), ("2026-12-20T09:15", "2026-12-20T08:15:00"),
        ("2h", "2026-12-22T11:00:00"), ("@86400", "1970-01-02T00:00:00"), ("1797944400", "2026-12-22T13:00:00"),
        ("2026-10-25 02:30+01:00", "2026-10-25T01:30:00"), ("2026-12-20T09:15:00Z", "2026-12-20T09:15:00"),
    ])
    func `a time without a zone is this machine's`(text: String, utc: String) throws {
        #expect(try times.read(text).text == "\(utc).000Z")
    }

    @Test(arguments: ["2026-12-20", "2026-10-25", "2026-12-22"])
    func `a date means the end of its day, also if that has 25 hours or is today`(day: String) throws {
        #expect(try times.moment(day).ISO8601Format() == "\(day)T22:59:59Z")
    }

    @Test(arguments: [
        ("2026-31-12", "not a valid"), ("2026-02-29", "not a valid"), ("2026-12-16 2:30pm", "not a valid"),
        ("2026-12-16 14:00 PST", "not a valid"), ("2026-12-16T14:00:00Z later", "not a valid"),
        ("01/02/2026", "not a valid"), ("20261216", "not a valid"), ("@nan", "not a valid"), ("", "not a valid"),
        ("2026-12-16T14:00+99:00", "not a valid"), ("2026-12-23", "future"), ("2026-12-22 14:05", "future"),
        ("2026-03-29 02:30", "does not exist"), ("2026-10-25 02:30", "+02:00 for the first or +01:00"),
    ])
    func `a time that is not exactly one past moment is refused`(text: String, words: String) throws {
        let failure = try #require(throws: Failure.self) { try times.moment(text) }
        #expect(failure.kind == .invalid && "\(failure.what) \(failure.next ?? "")".contains(words), "\(failure)")
    }

    @Test func `invalid times are reported together, and a reversed period is refused`() throws {
        let failure = try #require(throws: Failure.self) {
            try times.range(tail: nil, since: "yesterdy", until: "25:00")
        }
        #expect(failure.kind == .invalid)
        #expect(failure.what == "`yesterdy` is not a valid time, `25:00` is not a valid time")
        #expect(throws: Failure.self) { try times.range(tail: nil, since: "1h", until: "2h") }
    }

    @Test func `the default is a hundred lines, or all lines if a start time is given`() throws {
        #expect(try times.range(tail: nil, since: nil, until: nil).tail == 100)
        #expect(try times.range(tail: nil, since: "1h", until: nil).tail == nil)
        #expect(try times.range(tail: .last(5), since: "1h", until: nil).tail == 5)
        #expect(try times.range(tail: LineCount(argument: "all"), since: nil, until: nil).tail == nil)
        #expect(LineCount(argument: "-1") == nil)
        #expect(LineCount(argument: "many") == nil)
    }
}
