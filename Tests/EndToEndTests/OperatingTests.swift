import FoundationEssentials
import Planning
import Testing

extension EndToEnd.Operating {
    @Test func `ps lists the containers of all hosts`() async throws {
        let lab = try await Labs.shared.weather()
        let rows = try await lab.containers()
        #expect(
            rows.map { "\($0.stack)_\($0.service)" }.sorted() == [
                "almanac_app", "blog_web", "blog_web", "site_feeder", "site_station", "site_web", "site_web",
            ]
        )
        #expect(rows.allSatisfy { $0.state == "running" && lab.names.contains($0.host) })
        let shown = try await lab.trivet("ps", "site").expect(0).says("site_web.1", "site_web.2", "site_feeder.1")
        shown.doesNotSay("almanac")
    }

    @Test func `logs reach a service, a replica and a container wherever they run`() async throws {
        let lab = try await Labs.shared.weather()
        try await lab.trivet("logs", "site_feeder").expect(0).says("site_feeder", "feeding http://station")
        let tail = try await lab.trivet("logs", "site_feeder.1", "--tail", "1", "--format", "json").expect(0)
        let hosts = try tail.lines.map { try JSONDecoder().decode(LogAnswer.self, from: Data($0.utf8)).host }
        #expect(hosts.count == 1)
        #expect(hosts.allSatisfy(lab.names.contains))
        try await lab.trivet("logs", "site", "blog_web", "--since", "1d").expect(0).says("site_web", "blog_web")
        let feeder = try await lab.containers().first { $0.service == "feeder" || $0.service == "site_feeder" }
        let id = try #require(feeder?.id)
        let container = try await lab.trivet("logs", String(id.prefix(12)), "--tail", "1").expect(0)
        #expect(container.lines.count == 1)
        // The name is checked while the agents' log streams end, which must never disturb their other requests.
        for _ in 0..<20 {
            try await lab.trivet("logs", "nothing_here").expect(2).says(
                "there is no stack, service, host or container nothing_here",
                "site_web"
            )
        }
    }

    @Test func `following a log shows new lines from all replicas`() async throws {
        let lab = try await Labs.shared.weather()
        let followed = try await lab.during("logs", "site_web", "--follow", "--tail", "0") { running in
            try await eventually("lines of both replicas", within: .seconds(60)) {
                _ = try await lab.ask("weather.example", edge: "kestrel")
                return running.output.contains("site_web.1") && running.output.contains("site_web.2")
            }
            try await running.send("TERM")
        }
        #expect(followed.status == 143)
    }

    @Test func `exec runs in the service's container and passes input, output and exit code on`() async throws {
        let lab = try await Labs.shared.weather()
        try await lab.trivet("exec", "almanac_app", "--", "sh", "-c", "exit 7").expect(7)
        let echo = try await lab.trivet("exec", "site_web.2", "--", "cat", input: "a line").expect(0)
        #expect(echo.output == "a line")
        let missing = try await lab.trivet("exec", "site_web.2", "--", "nosuch").expect(127)
        #expect(missing.output.isEmpty)
        try await lab.trivet("exec", "nobody", "--", "true").expect(2).says(
            "there is no stack, service, host or container nobody",
            "trivet ps"
        )
    }

    @Test func `host shell runs a command there and passes its exit code on`() async throws {
        let lab = try await Labs.shared.weather()
        let name = try await lab.trivet("host", "shell", "osprey", "--", "hostname").expect(0)
        #expect(name.output == "Debian-latest-amd64-base.Cloud\n")
        try await lab.trivet("host", "shell", "osprey", "--", "sh", "-c", "exit 9").expect(9)
    }

    @Test func `a paused service stays paused through an apply and a deployment until it is resumed`()
        async throws
    {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            try await lab.trivet("service", "pause", "site_feeder", timeout: 60).expect(0).says("site_feeder is paused")
            try await lab.trivet("apply", "--yes", timeout: 120).expect(0).says("Nothing to do")
            try lab.edit(
                "stacks/site.yaml",
                "STATION: http://station\n      STATION_KEY",
                "STATION: http://station\n      PACE: slow\n      STATION_KEY"
            )
            try await lab.trivet("deploy", "site", "--yes", timeout: 120).expect(0).says("feeder: stays paused")
            try await lab.trivet("status").says("paused", "trivet service resume site_feeder")
            try await lab.trivet("service", "restart", "site_feeder").expect(1).says(
                "trivet service resume site_feeder"
            )
            try await lab.trivet("service", "resume", "site_feeder", timeout: 60).expect(0).says("is running again")
            try await lab.trivet("ps", "site_feeder").expect(0).says("site_feeder.1")
        }
    }

    @Test func `a service moves to the requested host with its volume`() async throws {
        let lab = try await Labs.shared.weather()
        for host in ["merlin", "osprey"] {
            try await lab.trivet("service", "move", "site_station", host, timeout: 120).expect(0).says(
                "runs on \(host)"
            )
            try await lab.trivet("ps", "site_station").expect(0).says(host)
        }
        try await lab.trivet("service", "restart", "site_statoin").expect(2).says("there is no service site_statoin")
    }

    @Test func `events of all hosts tell who applied what`() async throws {
        let lab = try await Labs.shared.weather()
        let events = try await lab.trivet("events", "--limit", "500", "--format", "json").expect(0)
            .decoded(as: [EventAnswer].self)
        #expect(Set(events.map(\.host)) == Set(lab.names))
        #expect(
            events.contains { $0.what == "trivet apply" && $0.who.hasPrefix("ada@") && $0.detail.hasPrefix("Plan: ") }
        )
        try await lab.trivet("events").expect(0).says("trivet apply", "ada@")
    }
}
