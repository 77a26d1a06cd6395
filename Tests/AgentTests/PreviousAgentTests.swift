import FoundationEssentials
import Systems
import Testing

@testable import DataStores

@Suite struct `A job that an agent of the previous version starts` {
    @Test func `accepts a request that does not name Docker's program`() throws {
        let sent = #"{"databaseFiles":"/d","databaseSocket":"/s","program":"/p","restic":"/r","root":""}"#
        #expect(try JSONDecoder().decode(JobPlaces.self, from: Data(sent.utf8)).docker == "/usr/bin/docker")
    }

    @Test func `writes its stages, warnings and rows as the text which that agent reads`() throws {
        let lines = CollectedLines()
        let log = JobLog { lines.add($0) }
        log.stage(.loaded, "all of it")
        log.warn("a view is missing")
        try log.confirm(rows: 3, previous: nil)
        #expect(lines.all == ["stage: loaded all of it", "warning: a view is missing", "3 rows restored"])
    }
}
