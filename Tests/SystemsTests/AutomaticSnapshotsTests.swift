import FoundationEssentials
import Testing

@testable import Systems

@Suite struct AutomaticSnapshotsTests {
    private static let start = Date(timeIntervalSince1970: 1_800_000_000)

    /// Runs the agent's passes for some days, and returns the snapshots and the time at the end.
    private static func history(days: Double) -> (names: [String], now: Date) {
        var (names, now): ([String], Date) = ([], start)
        while now < start + days * 86_400 {
            now += 290
            let work = AutomaticSnapshots.work(existing: names, used: [], usage: 0.5, now: now)
            names.removeAll(where: work.expired.contains)
            if work.isDue { names.append(AutomaticSnapshots.name(at: now, secret: "ab")) }
        }
        return (names, now)
    }

    private static let week = history(days: 10)

    @Test func `the last hours have a snapshot every 15 minutes, and each day of the week has one`() {
        let times = Self.week.names.compactMap { VolumePast.Snapshot(automatic: $0, of: [])?.time }
        func gap(before age: Double) -> Double {
            let moment = Self.week.now - age
            return moment.timeIntervalSince(times.filter { $0 <= moment }.max() ?? .distantPast)
        }
        #expect(stride(from: 0, through: 3 * 3600, by: 60).allSatisfy { gap(before: $0) <= 900 })
        #expect(stride(from: 0, through: 22 * 3600, by: 600).allSatisfy { gap(before: $0) <= 4500 })
        #expect(stride(from: 0, through: 7 * 86_400, by: 3600).allSatisfy { gap(before: $0) <= 86_400 + 900 })
        #expect(times.count < 50)
    }

    @Test func `from 70 % on the oldest snapshot goes first, but the last hour and a copy's snapshot stay`() {
        var names = Self.week.names
        let (oldest, second) = (names[0], names[1])
        #expect(
            AutomaticSnapshots.work(existing: names, used: [oldest], usage: 0.72, now: Self.week.now).yielding == [
                second
            ]
        )
        for _ in 0..<60 {
            let work = AutomaticSnapshots.work(existing: names, used: [oldest], usage: 0.72, now: Self.week.now)
            names.removeAll(where: (work.yielding + work.expired).contains)
        }
        #expect(names == [oldest] + Self.week.names.suffix(5))
    }

    @Test func `from 80 % on all automatic snapshots go, none is made, and the operator's own stay`() {
        let names = Self.week.names + ["copy-forum-copy-1", "mine"]
        let work = AutomaticSnapshots.work(existing: names, used: Set(names), usage: 0.8, now: Self.week.now + 3600)
        #expect(work == AutomaticSnapshots.Work(yielding: names.dropLast()))
    }

    @Test(arguments: [-400.0, 400]) func `a clock that is wrong by a year removes no more than usual`(days: Double) {
        let work = AutomaticSnapshots.work(
            existing: Self.week.names,
            used: [],
            usage: 0.1,
            now: Self.week.now + days * 86_400
        )
        #expect(work.isDue)
        #expect(work.expired.count <= 1)
    }

    @Test func `the snapshot of a copy goes once no copy claims it`() {
        let work = AutomaticSnapshots.work(
            existing: ["copy-a", "copy-b"],
            used: ["copy-b"],
            usage: 0.1,
            now: Self.start
        )
        #expect(work.expired == ["copy-a"])
    }

    @Test func `a snapshot's path depends on whether it covers all volumes`() {
        let name = AutomaticSnapshots.name(at: Self.start, secret: "ab")
        #expect(VolumePast.path(of: "a_data", in: name) == "volumes/.snap/auto-2027-01-15T08-00-00Z-ab/a_data")
        #expect(VolumePast.path(of: "a_data", in: "manual-1") == "volumes/a_data/.snap/manual-1")
    }
}
