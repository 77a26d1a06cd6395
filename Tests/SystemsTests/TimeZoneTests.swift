@testable import Estate
import FoundationEssentials
import Planning
import Testing

@testable import Systems

@Suite struct `An estate with a time zone` {
    /// Sunday, 25 October 2026, 00:00 UTC.
    private let sunday = 1_792_886_400

    private func estate() throws -> Estate {
        let text = """
            estate: x
            hosts: { box: local }
            timezone: Europe/Stockholm
            jobs: { a: { run: site/web, at: weekdays 07:00 } }
            """
        return try #require(EstateReader.read(text, file: "").value)
    }

    @Test func `has its quiet hours in that zone`() {
        let spec = MonitoringSpec(notify: NotifySpec(quiet: DaySpan("22:00-7:00")))
        let text = AlertmanagerFile.render(spec, [:], template: "t", timezone: "Europe/Stockholm").reveal()
        #expect(text.contains("location: Europe/Stockholm,"))
    }

    @Test func `hands its jobs to the agents unchanged`() throws {
        let jobs = try estate().jobs
        let decoded = try JSONDecoder().decode([Job].self, from: JSONEncoder().encode(jobs))
        #expect(decoded == jobs)
    }

    @Test func `misses a weekday job on Monday, but not at the weekend or while it runs`() throws {
        let job = try estate().jobs[0]
        var record = JobRecord(since: 0)
        func problem(atHour hour: Int, applied: Int = 0) -> String? {
            record.problem(of: job, applied: applied, zone: .fixed(0), now: sunday + hour * 3600)
        }
        record.take(.succeeded, at: sunday - 41 * 3600)
        #expect(problem(atHour: 32) == nil)
        #expect(problem(atHour: 34) == "has missed a scheduled run")
        let afterwards: Int = sunday + 32 * 3600
        #expect(problem(atHour: 34, applied: afterwards) == nil)
        record.take(.started, at: sunday + 31 * 3600)
        #expect(problem(atHour: 40) == nil)
        #expect(problem(atHour: 56) != nil)
    }
}
