import Hosts
import Planning
import Testing

extension EndToEnd.PowerAndCables {
    @Test func `a host that cannot be reached is left out of the plan by name, and the others are applied`()
        async throws
    {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            let file = "/etc/chrony/conf.d/trivet.conf"
            try await lab.onAll("rm \(file)")
            try await lab.lab("kill", "osprey")
            let plan = try await lab.trivet("plan").expect(1)
            plan.says("osprey: ", "check that the host is running", "kestrel", "merlin", "Plan: 2 to create")
            let applied = try await lab.trivet("apply", "--yes").expect(1)
            applied.says("skipped: osprey", "osprey: ")
            for host in ["kestrel", "merlin"] { try await lab.on(host, "test -s \(file)").expect(0) }
            try await lab.lab("start", "osprey")
            try await eventually("apply finishes", within: .seconds(60)) {
                try await lab.trivet("apply", "--yes").status == 0
            }
            try await lab.on("osprey", "test -s \(file)").expect(0)
        }
    }

    /// With each new Docker this shows whether it still takes the call for an election.
    @Test func `a service restarts elsewhere when the Swarm leader loses power, and status names the host`()
        async throws
    {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            let leader = try await lab.leader()
            let earlier = try await lab.events()
            try await Self.fail(leader, of: lab, within: .seconds(150))
            // Swarm alone would move the service too, only later. These events show that the agents did it.
            let events = try await lab.events().subtracting(earlier)
            #expect(events.map(\.what).contains("election called"))
            #expect(Set(events.filter { $0.what == "host lost" }.map(\.subject)) == [leader])
        }
    }

    @Test func `each host loses power in turn, and neither a reading nor a row is lost or doubled`()
        async throws
    {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            for name in ["failover", "database"] {
                let bench = Command(
                    "\(UnderTest.project)/bench/\(name)",
                    ["each", "3"],
                    environment: TestLab.surroundings(lab.name),
                    timeout: 900
                )
                print(try await Shell.run(bench).expect(0).says(" 0 lost, 0 doubled").words)
            }
        }
    }

    @Test func `Swarm leadership is handed over before Docker stops, and a leftover mark is reported`() async throws {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            let leader = try await lab.leader()
            let other = try #require(lab.names.first { $0 != leader })
            try await lab.on(leader, "systemctl stop docker.socket docker trivet-agent").expect(0)
            try await lab.on(other, "timeout 3 docker node ls").expect(0)
            try await lab.on(leader, "systemctl start docker; systemctl stop trivet-agent; sleep 4").expect(0)
            try await lab.on(other, "docker node update --label-add trivet.lost=yes \(TestLab.node(leader))").expect(0)
            try await eventually("status names the mark", within: .seconds(60)) {
                try await lab.trivet("status").words.contains("--label-rm trivet.lost")
            }
        }
    }

    @Test func `a Docker that refuses the call for an election is named, and the managers elect by themselves`()
        async throws
    {
        let lab = try await Labs.shared.weather()
        // Docker then refuses the method as one that it does not know.
        let curl = ##"#!/bin/bash\nexec /usr/bin/curl "${@/ProcessRaftMessage/Gone}"\n"##
        try await lab.restoring {
            try await lab.onAll(
                "printf '\(curl)' > /usr/local/bin/curl; chmod +x /usr/local/bin/curl; systemctl restart trivet-agent"
            )
            try await eventually("status says so", within: .seconds(90), every: .seconds(2)) {
                try await lab.trivet("status").words.contains("refuses to start a leader election")
            }
            try await Self.fail(try await lab.leader(), of: lab, within: .seconds(150))
            try await lab.onAll("rm /usr/local/bin/curl; systemctl restart trivet-agent")
        }
    }

    @Test func `a disconnected host is reported, and leaves no duplicate container when it returns`() async throws {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            let host = try #require(try await lab.places(of: "almanac_app").first)
            let others = lab.names.filter { $0 != host }
            try await lab.lab("cut", host)
            try await eventually("the others serve everything", within: .seconds(150)) {
                try await lab.serves(through: others)
            }
            let status = try await lab.trivet("status", timeout: 30).expect(1)
            status.says("not healthy (")
            try await lab.lab("heal", host)
            try await lab.becomesWell(within: .seconds(180))
            try await eventually("one container is left", within: .seconds(90)) {
                let (apps, webs) = (try await lab.places(of: "almanac_app"), try await lab.places(of: "site_web"))
                return apps.count == 1 && webs.count == 2
            }
            try await lab.expectToServe()
        }
    }

    @Test func `after a power cut of all hosts everything serves again by itself`() async throws {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            try await lab.lab("kill", "--all")
            try await lab.lab("start", "--all")
            try await eventually("all routes serve", within: .seconds(240)) { try await lab.serves() }
            try await lab.becomesWell(within: .seconds(150))
            try await lab.trivet("plan", "--exit-code").expect(0).says("Nothing to do")
        }
    }

    /// Puts the almanac on a host, takes its power, and waits until another host's edge serves it.
    private static func fail(_ victim: String, of lab: TestLab, within limit: Duration) async throws {
        try await put("almanac_app", on: victim, of: lab)
        let edge = try #require(lab.names.first { $0 != victim })
        try await lab.lab("kill", victim)
        try await eventually("the almanac is served again", within: limit) {
            try await lab.ask("almanac.weather.example", edge: edge).code == 200
        }
        let clock = ContinuousClock()
        let asked = clock.now
        let status = try await lab.trivet("status", timeout: 30).expect(1)
        #expect(clock.now - asked < .seconds(20))
        status.says("\(victim) does not respond", "not fault-tolerant")
        try await lab.lab("start", victim)
        try await lab.becomesWell(within: .seconds(180))
    }

    /// Closes all other hosts to new tasks for the moment in which the service restarts.
    private static func put(_ service: String, on host: String, of lab: TestLab) async throws {
        guard try await lab.places(of: service) != [host] else { return }
        let others = lab.names.filter { $0 != host }.map(TestLab.node).joined(separator: " ")
        let script = """
            for node in \(others); do docker node update --availability pause $node; done
            docker service update --quiet --force \(service)
            for node in \(others); do docker node update --availability active $node; done
            """
        try await lab.on(try await lab.leader(), script).expect(0)
        try await eventually("\(service) runs on \(host)", within: .seconds(60)) {
            guard try await lab.places(of: service) == [host] else { return false }
            return try await lab.isWell()
        }
    }
}
