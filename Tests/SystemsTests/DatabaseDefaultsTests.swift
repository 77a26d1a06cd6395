import Estate
import Testing

@testable import Systems

struct DatabaseDefaultsTests {
    @Test(arguments: [("current", false), ("mariadb-10", true)])
    func `the former defaults apply only on request`(value: String, isSet: Bool) throws {
        let text = "estate: tern\nhosts: { one: { ssh: one } }\ndatabase: { defaults: \(value) }\n"
        let result = EstateCheck.check(estateText: text, file: "trivet.yaml", files: FileSource([:]), secretNames: nil)
        let estate = try #require(result.estate)
        let spec = try #require(estate.database)
        let file = DatabaseSettings.file(for: estate.hosts[0], of: estate, spec: spec, memory: 1 << 30)
        #expect(file.contains("innodb_snapshot_isolation = OFF") == isSet)
    }
}
