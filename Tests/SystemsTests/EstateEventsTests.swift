import FoundationEssentials
import Systems
import Testing

struct EstateEventsTests {
    @Test(arguments: [("Plan: 1 to change.", "aac"), ("exit code 1", "ababc")])
    func `only the copies of an apply are listed once`(detail: String, listed: String) {
        let records: [(String, Double)] = [("a", 0), ("b", 1), ("a", 5), ("b", 5), ("c", 60)]
        var merged = EstateEvents(events: [])
        for (host, second) in records {
            let time = Date(timeIntervalSince1970: second)
            merged.events.append(JournalEntry(time: time, host: host, what: "any", detail: detail))
        }
        merged.removeCopies()
        let hosts: String = merged.events.map(\.host).joined()
        #expect(hosts == listed)
    }
}
