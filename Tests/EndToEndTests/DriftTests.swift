import FoundationEssentials
import Planning
import Testing

extension EndToEnd.Drift {
    private static let clocks = "/etc/chrony/conf.d/trivet.conf"

    @Test func `a file edited by hand is shown with its difference and repaired, and its unit restarts`() async throws {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            let before = try await lab.unit("chrony.service", "MainPID", on: "merlin")
            try await lab.on("merlin", "echo 'server 192.0.2.1' >> \(Self.clocks)").expect(0)
            let plan = try await lab.trivet("plan", "--exit-code").expect(3)
            plan.says("merlin", "file \(Self.clocks): change", "- server 192.0.2.1")
            plan.says(
                "unit chrony.service: restart",
                "because \(Self.clocks) changes",
                "Plan: 1 to change, 1 to restart."
            )
            plan.doesNotSay("kestrel", "osprey")
            try await lab.trivet("apply", "--yes").expect(0).says("Done.")
            #expect(try await lab.on("merlin", "grep -c 192.0.2.1 \(Self.clocks)").output == "0\n")
            #expect(try await lab.unit("chrony.service", "MainPID", on: "merlin") != before)
            try await lab.trivet("plan", "--exit-code").expect(0)
        }
    }

    @Test func `rules, kernel settings, hosts' names and modes changed by hand are repaired`() async throws {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            try await lab.on("kestrel", "nft flush chain inet trivet input; nft add rule inet trivet input accept")
                .expect(0)
            try await lab.on("kestrel", "sysctl -qw net.core.somaxconn=128; chmod 600 /etc/docker/daemon.json").expect(
                0
            )
            try await lab.on(
                "kestrel",
                "sed -i '/registry.internal/d' /etc/hosts; ip address del 10.77.255.1/32 dev lo"
            ).expect(0)
            try await lab.on("kestrel", "rm /etc/trivet/tls/host.key; apt-mark unhold docker.io").expect(0)
            let plan = try await lab.trivet("plan", "--exit-code").expect(3)
            plan.says("the kernel's rules were changed by hand", "net.core.somaxconn", "mode 0600 → 0644", "+ ")
            plan.says("registry.internal", "add 10.77.255.1 to lo", "/etc/trivet/tls/host.pem: issue", "hold docker.io")
            try await lab.trivet("apply", "--yes").expect(0)
            try await lab.trivet("plan", "--exit-code").expect(0)
        }
    }

    @Test func `apply restores the priority of services over containers without a restart`() async throws {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            let before = try await lab.unit("docker.service", "MainPID", on: "merlin")
            let file = "/etc/systemd/system/service.d/10-trivet.conf"
            try await lab.on("merlin", "rm \(file) && systemctl daemon-reload").expect(0)
            #expect(try await lab.unit("docker.service", "CPUWeight", on: "merlin") != "1000")
            try await lab.trivet("apply", "--yes").expect(0).says("file \(file): create")
            #expect(try await lab.unit("docker.service", "CPUWeight", on: "merlin") == "1000")
            #expect(try await lab.unit("docker.service", "MainPID", on: "merlin") == before)
        }
    }

    @Test func `a unit that was disabled by hand is enabled with a single reload of systemd`() async throws {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            try await lab.on("merlin", "systemctl disable trivet-agent").expect(0)
            let reloads = "journalctl --sync; journalctl _PID=1 -o cat | grep -cx 'Reloading[.]*'"
            let before = try #require(Int(try await lab.on("merlin", reloads).expect(0).lines[0]))
            try await lab.trivet("apply", "--yes").expect(0).says("unit trivet-agent.service: enable")
            #expect(try await lab.on("merlin", reloads).lines == ["\(before + 1)"])
            #expect(try await lab.unit("trivet-agent.service", "UnitFileState", on: "merlin") == "enabled")
        }
    }

    @Test func `Docker stopped by hand is named by status and plan, and started by apply`() async throws {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            try await lab.on("merlin", "systemctl stop docker.socket docker.service").expect(0)
            try await eventually("status names it", within: .seconds(60)) {
                let verdict = try await lab.status().verdict
                return !verdict.well && verdict.problems.contains { $0.contains("merlin") }
            }
            try await lab.trivet("plan", "--exit-code").expect(3).says("merlin", "unit docker.service: start")
            try await lab.trivet("apply", "--yes").expect(0)
            #expect(try await lab.isActive("docker.service", on: "merlin"))
        }
    }

    @Test func `a stack and a route that left the estate are removed, and the stack's data stays`() async throws {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            try lab.write("stacks/trial.yaml", Self.trial)
            let estate = try lab.read("trivet.yaml")
            let trial = "\n  trial: { compose: stacks/trial.yaml, routes: { trial.example: app:80"
            try lab.write("trivet.yaml", estate + trial + ", second.example: app:80 } }\n")
            try await lab.trivet("apply", "--yes").expect(0)
            try await Self.answers(["trial.example": 200, "second.example": 200], of: lab)
            let host = try #require(try await lab.places(of: "trial_app").first)
            try await lab.trivet("exec", "trial_app", "--", "sh", "-c", "echo precious > /data/note").expect(0)

            try lab.write("trivet.yaml", estate + trial + " } }\n")
            try await lab.trivet("apply", "--yes").expect(0).says("stack trial", "app: settings change")
            try await Self.answers(["trial.example": 200, "second.example": 404], of: lab)
            let other = try #require(lab.names.first { $0 != host })
            try await eventually("another host is kept in its network, and forwards nothing", within: .seconds(120)) {
                let forwards =
                    "id=$(docker ps -q -f name=trivet-anchor -f network=trial_default) && "
                    + "nsenter -n -t $(docker inspect -f '{{.State.Pid}}' $id) cat /proc/sys/net/ipv4/ip_forward"
                return try await lab.on(other, forwards).output == "0\n"
            }
            #expect(try await !lab.containers().contains { $0.service.contains("anchor") })

            try lab.write("trivet.yaml", estate)
            try await lab.trivet("plan", "--exit-code").expect(3).says(
                "trial",
                "remove",
                "it is no longer part of the estate"
            )
            try await lab.trivet("apply", "--yes").expect(0)
            try await Self.answers(["trial.example": 404, "second.example": 404], of: lab)
            try await eventually("its container is gone", within: .seconds(60)) {
                try await lab.places(of: "trial_app") == []
            }
            let note = try await lab.on(other, "cat /srv/trivet/volumes/trial_data/note")
            #expect(note.output == "precious\n")
            try await eventually("nothing holds the volume any more", within: .seconds(60)) {
                try await lab.trivet("volume", "remove", "trial_data", "--yes").succeeded
            }
        }
    }

    @Test func `a removed stack takes its data along, spares other edits, and comes back`() async throws {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            try lab.write("stacks/trial.yaml", Self.trial)
            try lab.edit("trivet.yaml", "  databases:\n", "  databases:\n    trial: { password: !secret trial-db }\n")
            try lab.append("\n  trial: { compose: stacks/trial.yaml, routes: { trial.example: app:80 } }\n")
            try await lab.succeed("secret", "set", "trial-db", input: "of-the-trial")
            try await lab.succeed("apply", "--yes")
            try await lab.succeed("exec", "trial_app", "--", "sh", "-c", "echo precious > /data/note")
            try await lab.succeed(
                "db",
                "shell",
                "trial",
                input: "CREATE TABLE notes (id INT PRIMARY KEY) SELECT 4711 id"
            )
            try lab.edit("trivet.yaml", "BANNER: The weather", "BANNER: No weather")
            let estate = try lab.read("trivet.yaml")

            try await lab.succeed("remove", "trial", "--yes").says("trial_data", "database trial", "secret trial-db")
            try await Self.answers(["trial.example": 404], of: lab)
            try await lab.succeed("secret", "list").doesNotSay("trial")
            try await lab.trivet("plan", "--exit-code").expect(3).says("stack site")
            try lab.edit("trivet.yaml", "  databases:\n", "  databases:\n    trial: { password: !secret blog-db }\n")
            try await lab.trivet("plan").says("belongs to the removed stack trial")
            try lab.edit("trivet.yaml", "    trial: { password: !secret blog-db }\n", "")

            let listing = try await lab.trivet("remove", "trial", "--undo", "--removed", "never").words
            let time = try #require(listing.split(whereSeparator: \.isWhitespace).last { $0.hasSuffix("Z") })
            try await lab.succeed("remove", "trial", "--undo", "--removed", String(time))
            #expect(try lab.read("trivet.yaml") == estate)
            try await lab.succeed("apply", "--yes")
            try await lab.succeed("exec", "trial_app", "--", "cat", "/data/note").says("precious")
            try await lab.succeed("db", "shell", "trial", input: "SELECT id FROM notes").says("4711")
            try await lab.succeed("remove", "trial", "--yes")
            try await lab.succeed("plan", "--exit-code")
            try await lab.succeed("db", "drop", "trial", "--confirm", "trial")
        }
    }

    @Test func `a changed service address replaces the old one`() async throws {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            try lab.edit("trivet.yaml", "service: 10.77.255.1", "service: 10.77.255.2")
            try await lab.trivet("apply", "--yes").expect(0)
            let addresses = try await lab.on(
                "osprey",
                "ip -4 -o address show dev lo; systemctl is-enabled trivet-address"
            )
            addresses.says("10.77.255.2/32", "enabled").doesNotSay("10.77.255.1/32")
            try await lab.trivet("plan", "--exit-code").expect(0).says("Nothing to do")
        }
    }

    @Test func `a registry that is removed from the estate is uninstalled, and its images are kept`() async throws {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            let estate = try lab.read("trivet.yaml")
            // The watch names a volume of the stacks that follow it, so it leaves with them.
            let watch = try #require(estate.firstRange(of: "watch:"))
            try lab.write("trivet.yaml", estate[..<watch.lowerBound] + "registry: off\n")
            try await lab.trivet("apply", "--yes").expect(0).says(
                "docker-registry.service",
                "stack site",
                "stack almanac"
            )
            for host in lab.names {
                #expect(try await lab.isActive("docker-registry.service", on: host) == false)
            }
            try await lab.onAll("test ! -e /etc/docker/certs.d/registry.internal:5000/ca.crt")
            try await lab.on("kestrel", "ls /etc/trivet/registry/config.yml").says("No such file")
            try await lab.on("kestrel", "ls /srv/trivet/registry/docker/registry/v2/repositories/weather").says(
                "almanac"
            )
            try await lab.trivet("plan", "--exit-code").expect(0)
        }
        try await lab.expectToServe()
    }

    private static func answers(_ codes: [String: Int], of lab: TestLab) async throws {
        for (route, code) in codes {
            try await eventually("\(route) answers \(code)", within: .seconds(60)) {
                try await lab.ask(route, edge: "osprey").code == code
            }
        }
    }

    private static let trial = """
        services:
          app:
            image: registry.internal:5000/weather/almanac:1
            volumes: [data:/data]
            healthcheck: { test: [CMD, answers, "80", /healthz], interval: 1s, start_period: 5s }
        volumes: { data: {} }

        """
}
