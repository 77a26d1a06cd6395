import Escaping
import Estate
import Planning
import Testing

@testable import Systems

struct DatabaseTrashTests {
    private let mark = DatabaseTrash.Mark(stack: "forum", removal: 100, until: 200)
    private let forum = DatabaseTrash.Object(.mariadb, "forum")

    @Test func `only a well-formed comment is a mark`() {
        let name: String = Digits.hex("forum".utf8)
        let lines: [String] = [
            "database 0 \(name) \(Digits.hex(mark.comment.utf8))",
            "database 0 \(name) \(Digits.hex("trivet-removed ../x 1 1".utf8))", "user 1 \(name)",
        ]
        let entries: [DatabaseTrash.Entry] = DatabaseTrash.parse(lines, of: .mariadb)
        #expect(entries.map(\.isInTrash) == [true, false, false])
        #expect(entries.first == DatabaseTrash.Entry(forum, mark: mark, isInUse: false))
    }

    @Test func `nothing is due before its time, and a database goes before its owner`() {
        let owner = DatabaseTrash.Entry(DatabaseTrash.Object(.postgres, "wiki", isUser: true), mark: mark)
        let database = DatabaseTrash.Entry(DatabaseTrash.Object(.postgres, "wiki"), mark: mark)
        let all: [DatabaseTrash.Entry] = [owner, DatabaseTrash.Entry(forum, isInUse: false), database]
        #expect(DatabaseTrash.due(among: all, now: 199).isEmpty)
        #expect(DatabaseTrash.due(among: all, now: 200) == [database, owner])
    }

    @Test func `a new stack cannot take over a database in the trash`() throws {
        let text = "estate: tern\nhosts: { box: local }\ndatabase: { databases: { forum: { password: !secret db } } }\n"
        let estate = try #require(EstateReader.read(text, file: "trivet.yaml").value)
        let trashed = DatabaseTrash.Entry(forum, mark: mark, isInUse: false)
        let next: String = DatabaseTrash.obstacles(among: [trashed], to: estate).first?.next ?? ""
        #expect(next.contains("trivet remove forum --undo"))
        #expect(DatabaseTrash.obstacles(among: [DatabaseTrash.Entry(forum, mark: mark)], to: estate).isEmpty)
    }

    @Test func `a plan needs the list of the trash only if it opens data that exists`() throws {
        let text = "estate: tern\nhosts: { box: local }\ndatabase: { databases: { forum: { password: !secret db } } }\n"
        let estate = try #require(EstateReader.read(text, file: "trivet.yaml").value)
        func opens(_ ids: [String], _ change: Change, of engine: DatabaseTrash.Engine) -> Bool {
            let steps: [Plan.Step] = ids.map { (id: String) -> Plan.Step in
                let resource = ResourceID(kind: "step", name: id)
                return Plan.Step(host: nil, system: SystemName("any"), resource: resource, change: change, stage: 0)
            }
            return DatabaseTrash.opensExistingData(steps, of: engine, in: estate)
        }
        let (create, update) = (Change(.create, "create"), Change(.change, "update"))
        #expect(opens(["grant forum@%"], create, of: .mariadb))
        #expect(!opens(["make-database forum", "grant forum@%"], create, of: .mariadb))
        #expect(!opens(["restart box"], update, of: .mariadb))
        #expect(opens(["role forum"], update, of: .postgres))
        #expect(!opens(["role forum", "database forum"], create, of: .postgres))
    }
}
