import Planning
import Testing

extension EndToEnd.Interruptions {
    /// Makes the next apply busy on a host for so many seconds.
    private static func makeWork(_ lab: TestLab, slow host: String, seconds: Int) async throws {
        try await lab.on(host, "dpkg --purge chrony").expect(0)
        try await lab.on(host, "echo 'DPkg::Pre-Invoke { \"sleep \(seconds)\"; };' > /etc/apt/apt.conf.d/99slow")
            .expect(0)
    }

    private static func isDone(_ lab: TestLab, on host: String) async throws -> Bool {
        try await lab.isActive("chrony.service", on: host)
    }

    @Test func `a second concurrent apply says who holds the lock and since when`() async throws {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            try await Self.makeWork(lab, slow: "merlin", seconds: 3)
            let first = try await lab.during("apply", "--yes") { running in
                try await running.waits(for: "installing chrony")
                let second = try await lab.trivet("apply", "--yes", environment: ["USER": "bob", "SUDO_USER": "bob"])
                    .expect(1)
                second.says("ada@", "has held the lock on this host since 20", "`trivet apply`", "→")
                try await lab.trivet("plan").expect(0)
            }
            first.expect(0)
            try await lab.on("merlin", "rm /etc/apt/apt.conf.d/99slow").expect(0)
        }
    }

    @Test func `an interrupted apply completes its running steps, and the next apply finishes`() async throws {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            try await Self.makeWork(lab, slow: "merlin", seconds: 3)
            let first = try await lab.during("apply", "--yes") { running in
                try await running.waits(for: "merlin     installing chrony")
                try await running.send("INT")
            }
            first.expect(1).says(
                "stopping after the current step",
                "interrupted; the steps that had already started have finished",
                "run `trivet apply` to continue"
            )
            try await lab.on("merlin", "rm /etc/apt/apt.conf.d/99slow; dpkg-query -W -f '${Status}' chrony").says(
                "install ok installed"
            )
            try await lab.trivet("apply", "--yes").expect(0)
            #expect(try await Self.isDone(lab, on: "merlin"))
        }
    }

    @Test func `an apply that is killed leaves nothing half done, and the next one finishes`() async throws {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            try await Self.makeWork(lab, slow: "osprey", seconds: 3)
            let first = try await lab.during("apply", "--yes") { running in
                try await running.waits(for: "osprey     installing chrony")
                try await running.send("KILL")
            }
            first.expect(137)
            // What was under way on a host is finished there, and holds the lock until then.
            try await eventually("the next apply finishes", within: .seconds(40)) {
                try await lab.trivet("apply", "--yes").status == 0
            }
            #expect(try await Self.isDone(lab, on: "osprey"))
            try await lab.on("osprey", "rm /etc/apt/apt.conf.d/99slow").expect(0)
        }
    }

    @Test func `an apply that is killed while the stacks are deployed is finished by the next`() async throws {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            let banner = try lab.renew("trivet.yaml", "BANNER: ", prefix: "The weather on the roof ")
            let first = try await lab.during("apply", "--yes") { running in
                try await running.waits(for: "deploying the stack site")
                try await running.send("KILL")
            }
            first.expect(137)
            try await eventually("the next apply finishes", within: .seconds(60)) {
                try await lab.trivet("apply", "--yes").status == 0
            }
            try await eventually("the new version shows", within: .seconds(60)) {
                try await lab.ask("weather.example", edge: "kestrel").body.contains(banner)
            }
            try await lab.keep()
        }
    }

    @Test func `an apply that is interrupted during a rollout exits at once and says what continues`()
        async throws
    {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            _ = try lab.renew("trivet.yaml", "BANNER: ", prefix: "The weather on the roof ")
            let first = try await lab.during("deploy", "site", "--yes") { running in
                try await running.waits(for: "site: waiting for")
                try await running.send("INT")
            }
            first.expect(1).says(
                "you stopped watching the stack site",
                "the agents go on checking the release",
                "trivet ps site"
            )
            // It would meet whatever the next test breaks.
            try await eventually("the roll-out ends", within: .seconds(120)) {
                let state = "docker service inspect --format '{{.UpdateStatus.State}}' site_web"
                return try await lab.on("kestrel", state).expect(0).lines == ["completed"]
            }
            try await lab.keep()
        }
    }

    @Test func `a restart that cannot be completed says why, and locks nobody out when it is ended`() async throws {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            try lab.edit(
                "stacks/almanac.yaml",
                "restart: unless-stopped",
                "restart: unless-stopped\n    deploy: { resources: { reservations: { memory: 4000G } } }"
            )
            try await lab.trivet("deploy", "almanac", "--yes", "--timeout", "5").expect(1).says("no suitable node")
            let first = try await lab.during("service", "restart", "almanac_app") { running in
                try await running.waits(for: "waiting for almanac_app 0 of 1 (")
                try await running.send("TERM")
            }
            first.expect(143)
            try await eventually("the next command is let in", within: .seconds(5)) {
                try await lab.trivet("service", "restart", "almanac_app", "--timeout", "2").expect(1).words.contains(
                    "the change to almanac_app is not complete: waiting for almanac_app 0 of 1"
                )
            }
        }
    }

    @Test func `a host that dies while it is applied is named, the others are finished, and the next apply fixes it`()
        async throws
    {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            try await lab.onAll("dpkg --purge chrony")
            try await Self.makeWork(lab, slow: "osprey", seconds: 60)
            let first = try await lab.during("apply", "--yes") { running in
                try await running.waits(for: "osprey     installing chrony")
                try await lab.lab("kill", "osprey")
            }
            first.expect(1).says("osprey: ", "check that the host is running", "→")
            #expect(try await Self.isDone(lab, on: "kestrel"))
            #expect(try await Self.isDone(lab, on: "merlin"))
            try await lab.lab("start", "osprey")
            try await lab.on("osprey", "rm /etc/apt/apt.conf.d/99slow").expect(0)
            try await eventually("the next apply finishes", within: .seconds(60)) {
                try await lab.trivet("apply", "--yes").status == 0
            }
            #expect(try await Self.isDone(lab, on: "osprey"))
        }
    }
}
