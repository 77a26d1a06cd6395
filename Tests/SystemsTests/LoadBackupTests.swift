import Planning
import Testing

@testable import Systems

@Suite struct `Backups and dumps around a load` {
    @Test func `a silent host may have made a backup during a load`() {
        let item = BackupItem(.database, "forum")
        #expect(!EstateBackups(hosts: []).mayHaveSaved(item, during: 10...20))
        #expect(EstateBackups(hosts: [], missing: ["kestrel": "timed out"]).mayHaveSaved(item, during: 10...20))
    }

    @Test func `a dump without the rows of thousands of tables fits on a command line`() {
        let tables: [String] = (0..<5000).map { "a_table_with_a_rather_long_name_\($0)" }
        let longest: Int? = DatabaseDump.command("forum", emptied: tables).arguments.map { $0.utf8.count }.max()
        #expect((longest ?? 0) < 128 << 10)
    }
}
