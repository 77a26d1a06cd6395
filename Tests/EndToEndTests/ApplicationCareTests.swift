import Hosts
import Planning
import Testing

extension EndToEnd.Operating {
    @Test func `a port is forwarded, and a one-off container runs while its stack is paused`() async throws {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            try await lab.trivet("forward", "site_station", "19780:81").expect(1).says("nothing accepts connections")
            try await lab.during("forward", "site_station", "19780:80") { running in
                try await running.waits(for: "forwarding 127.0.0.1:19780")
                let options = ["-fsS", "-m", "20", "--noproxy", "*", "--parallel", "--parallel-immediate"]
                try await Shell.run(Command("curl", options + ["http://127.0.0.1:19780/healthz?[1-3]"])).expect(0)
                try await running.send("INT")
            }.expect(0)

            let script = #"test -n "$STATION_KEY" && grep /var/lib/station /proc/mounts && exit 7"#
            try await lab.trivet("run", "site_station", "--", "sh", input: script).expect(7)

            let estate = try lab.read("trivet.yaml")
            let compose = "compose: stacks/almanac.yaml"
            try lab.edit("trivet.yaml", compose, compose + "\n    paused: true")
            try await lab.trivet("deploy", "almanac", "--yes").expect(0).says("app: pause")
            try await lab.trivet("run", "almanac_app", "--user", "0", "--workdir", "/", "--env", "A=b", "--", "env")
                .expect(0).says("A=b")
            // The program outlasts the first renewal of the container's lease.
            let slow = "sleep 24; echo survived >&2; sleep 100"
            try await lab.during("run", "almanac_app", "--", "sh", "-c", slow) { running in
                try await running.waits(for: "survived")
                try await lab.trivet("status").says("paused").doesNotSay("trivet-run-")
                try await lab.trivet("plan", "--exit-code").expect(0)
                try await running.send("INT")
            }.expect(130)
            try await lab.on("kestrel", "docker service ls").expect(0).doesNotSay("trivet-run-")
            try await lab.trivet("events").expect(0).says("started env on")

            try lab.write("trivet.yaml", estate)
            try await lab.trivet("deploy", "almanac", "--yes").expect(0).says("app: resume")
            try await lab.trivet("exec", "almanac_app", "--", "true").expect(0)
        }
    }
}
