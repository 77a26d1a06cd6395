import Engines
import Foundation
import Platform
import Systems
import Testing

@testable import Console

struct DayTests {
    private static let now = Date(timeIntervalSince1970: 1_800_000_000)

    @Test func `samples land in their half-hour slots, and missing ones leave gaps`() {
        var day = DailyMetrics(now: Self.now)
        let values = [
            Prometheus.Series.Point(time: Double(day.begin), value: 1.0),
            Prometheus.Series.Point(time: Double(day.end), value: 0.0),
            Prometheus.Series.Point(time: Double(day.end) + 3600, value: 1.0),
            Prometheus.Series.Point(time: Double(day.begin) + 1800, value: .nan),
        ]
        day.add([Prometheus.Series(labels: ["service": "site_web"], values: values)], at: \.ran)
        let ran = day.services["site_web"]?.ran
        #expect(ran?.first == 1)
        #expect(ran?.last == 0)
        #expect(ran?.compactMap(\.self).count == 2)
        #expect(ran?.count == DailyMetrics.steps)
        #expect(Plot.bars(ran ?? []).text.contains("a task was missing in 1 half hour"))
    }

    @Test func `the first start of a new service does not count as missing tasks`() {
        #expect(Plot.bars([nil, nil, 0, 1]).text.contains("no task was missing"))
        #expect(Plot.bars([nil, 1, 0, 1]).text.contains("missing in 1 half hour"))
    }

    @Test func `half hours with a missing task are drawn in a different style`() {
        let text = Plot.bars([1, 1, 0, nil, 1]).text
        #expect(text.contains("<path d=\"M0 6h5M12 6h2\"/><path class=\"ill\" d=\"M6 6h2\"/>"))
    }

    @Test func `a line graph has gaps for missing samples, and shows the latest and highest values`() {
        func picture(_ values: [Double?]) -> String {
            Plot.picture(Plot.Line(title: "Memory", values: values) { "\(Int($0)) MB" }, step: 1800, until: 0).text
        }
        let text = picture([1, 4, nil, 2, 2])
        #expect(text.contains("2 MB now, at most 4 MB, 1 hour ago"))
        #expect(text.contains("M0 46h0L10 4M30 32h0L40 32"))
        #expect(text.contains("the oldest first: 1 MB, 4 MB, not measured, 2 MB, 2 MB"))
        #expect(picture([2, nil, nil]).contains("2 MB 1 hour ago, at most 2 MB<"))
        #expect(picture([nil]).isEmpty)
    }

    /// Kestrel's processor, measured for so many of the newest steps.
    private static func snapshot(measured steps: Int) -> Snapshot {
        let host = HostStatus(name: "kestrel", address: "10.0.0.2", answered: true)
        let status = EstateStatus(estate: "weather-watch", at: now, hosts: [host], services: [], routes: [])
        var snapshot = Snapshot(status: status, containers: [], events: [], alerts: nil, at: now)
        var day = DailyMetrics(now: now)
        let values = (0..<steps).map {
            Prometheus.Series.Point(time: Double(day.end - $0 * DailyMetrics.hostStep), value: $0 == 1 ? 0.456 : 0.25)
        }
        day.add([Prometheus.Series(labels: ["instance": "kestrel"], values: values)], of: "processor")
        let disk = ["instance": "kestrel", "path": "/<var>"]
        day.add([Prometheus.Series(labels: disk, values: values)], of: "")
        snapshot.day = day
        return snapshot
    }

    private static func text(_ snapshot: Snapshot) -> String {
        Frame.render(HostPage(name: "kestrel"), snapshot, now: now).text
    }

    @Test func `the page of a host shows its last day, and stays small`() {
        let text = Self.text(Self.snapshot(measured: 144))
        #expect(text.contains("<h2>The last 24 hours</h2>"))
        #expect(text.contains("<b>Processor</b> 25 % now, at most 45 %, 10 minutes ago"))
        #expect(text.contains("<b>Disk /&lt;var&gt;</b> 25 % now"))
        #expect(text.utf8.count < 20_000)
    }

    @Test func `one hour of samples fills the whole width of the graph`() {
        let text = Self.text(Self.snapshot(measured: 7))
        #expect(text.contains("<h2>The last hour</h2>"))
        #expect(text.contains("viewBox=\"0 0 60 64\""))
    }

    @Test func `the page of a host says why it has no numbers`() {
        var snapshot = Self.snapshot(measured: 0)
        #expect(Self.text(snapshot).contains("There are no metrics yet"))
        snapshot.day = nil
        #expect(!Self.text(snapshot).contains("The last day"))
        snapshot.dayIsMissing = true
        #expect(Self.text(snapshot).contains("Prometheus does not respond"))
    }

    @Test func `a container's CPU usage is computed from two samples`() {
        var usage = ProcessorUsage()
        func look(_ seconds: Double, _ time: Int) -> Double? {
            var container = ContainerStatus(
                host: "kestrel",
                stack: "",
                service: "",
                id: "a",
                name: "a",
                image: "",
                state: .running
            )
            container.processorTime = time
            return usage.next([container], at: Self.now + seconds)["a"]
        }
        #expect(look(0, 0) == nil)
        #expect(look(1, 500_000_000) == 0.5)
        #expect(look(2, 900_000_000) == 0.5)
        #expect(look(5, 900_000_000) == 0.1)
    }
}
