import Planning
import Systems
import Testing

@testable import Operations

@Suite struct `Following a database with sequences` {
    let forum = FollowedSequences(database: "forum", sequences: ["tickets"])

    func members(_ versions: String?...) -> [DatabaseStatus.Member] {
        zip(["kestrel", "merlin", "osprey"], versions).map { host, version in
            let live = version.map { HostDatabase.Live(isPrimary: true, position: .init("cluster", 1), version: $0) }
            return DatabaseStatus.Member(host: host, state: HostDatabase(unit: .running, live: live))
        }
    }

    @Test(arguments: ["10.11.18", "11.8.10", "11.8.90"])
    func `one member with a version that is not known to be safe stops it`(version: String) throws {
        let failure = try #require(throws: Failure.self) {
            try forum.check(against: members("11.8.9-MariaDB-log", "\(version)-MariaDB-log", "11.8.9-MariaDB-log"))
        }
        #expect(failure.what == "the estate cannot replicate forum, because it has sequences: tickets")
        #expect(failure.description.contains("merlin runs MariaDB \(version)."))
        #expect(!failure.description.contains("osprey"))
        #expect(failure.description.contains("trivet db load forum"))
    }

    @Test func `a member that does not respond stops it, because it will apply the changes later`() throws {
        let failure = try #require(throws: Failure.self) {
            try forum.check(against: members("11.8.9-MariaDB", "11.8.9-MariaDB", nil))
        }
        #expect(failure.description.contains("MariaDB on osprey does not report its version."))
    }

    @Test func `safe versions, a single member and a database without sequences are allowed`() {
        #expect(throws: Never.self) {
            try forum.check(against: members("10.11.19-MariaDB-0+deb12u1-log", "11.8.9-MariaDB-0+deb13u1-log"))
            try forum.check(against: members("11.8.10-MariaDB"))
            try FollowedSequences(database: "wiki", sequences: []).check(against: members("11.8.10", "11.8.10"))
        }
    }
}
