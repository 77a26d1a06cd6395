import Foundation
import Hosts
import Planning
import Systems
import Testing

extension EndToEnd.StorageFailures {
    @Test func `a host whose link flaps stays out, and its volume stays elsewhere`() async throws {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            let host = try #require(try await lab.places(of: "site_station").first)
            let others = lab.names.filter { $0 != host }
            try await lab.ledger(through: others, first: 70_000_000) {
                try await lab.flap(host)
                async let flapping: Void = lab.flap(host, times: 3)
                try await lab.awaitWrite(on: others, after: "the second cut began")
                let before = try await lab.stationContainers(on: others)
                try await flapping
                let after = try await lab.stationContainers(on: others)
                #expect(before.count == 1 && after == before, "\(before), then \(after)")
                try await lab.trivet("status", timeout: 60).says("the network link of \(host) is unstable")
                try await lab.becomesWell(within: .seconds(120))
            }
        }
    }

    @Test func `a volume takes writes soon after all hosts were cut apart`() async throws {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            try await lab.ledger(through: lab.names, first: 71_000_000) {
                let start = Date.now
                for host in lab.names.dropFirst() { try await lab.lab("cut", host) }
                for host in lab.names { try await lab.awaitFence(on: host, since: start) }
                try await lab.lab("heal", "--all")
                try await lab.awaitWrite(on: lab.names, after: "the partition healed")
                try await lab.becomesWell(within: .seconds(120))
            }
        }
    }
}

extension EndToEnd.AgentAlive {
    @Test func `an edge serves while its agent is frozen, but not from a port that has changed hands`() async throws {
        let lab = try await Labs.shared.weather()
        let host = try #require(try await lab.places(of: "almanac_app").first)
        let edge = try #require(lab.names.first { $0 != host })
        try await lab.restoring {
            let agent = try await lab.unit("trivet-agent.service", "MainPID", on: edge)
            try await lab.on(edge, "systemctl kill -s STOP trivet-agent").expect(0)
            do {
                try await eventually("the edge serves", within: .seconds(8)) {
                    try await lab.serves(through: [edge])
                } orSaying: {
                    (try? await lab.on(edge, "journalctl -n 20 -u trivet-edge-stand-in").words) ?? ""
                }
                try await lab.on(host, Self.takeOverPort).expect(0)
                let page = try await lab.ask("almanac.weather.example", edge: edge)
                #expect(page.code == 0 || page.code == 503, "\(page.code): \(page.body.prefix(300))")
                let later = try await lab.unit("trivet-agent.service", "MainPID", on: edge)
                #expect(later == agent, "systemd replaced the agent before the drill ended")
            } catch {
                Issue.record(error)
            }
            try await lab.on(host, "docker rm -f stranger")
            try await lab.on(edge, "systemctl kill -s CONT trivet-agent")
        }
    }

    private static let takeOverPort = """
        set -e
        task=$(docker ps -q --filter name=almanac_app | head -n 1)
        port=$(docker port "$task" | sed -n '1s/.*://p')
        docker rm -f stranger "$task"
        docker run -d --name stranger -p "$port:80" registry.internal:5000/weather/site:1
        curl -s -o /dev/null -m 2 --retry 5 --retry-delay 1 --retry-all-errors "http://127.0.0.1:$port/"
        """
}

extension TestLab {
    /// Waits until the host has noticed that it is cut off, and has killed its users of exclusive volumes.
    fileprivate func awaitFence(on host: String, since start: Date) async throws {
        let events = "http://agent/v1/events?since=\(Int(start.timeIntervalSince1970))"
        try await eventually("\(host) fences itself", within: .seconds(60)) {
            try await on(host, "curl -s --unix-socket /run/trivet/agent.sock '\(events)'").output
                .contains("\"\(JournalEntry.What.cutOff)\"")
        }
    }

    /// Disconnects a host for 3 s, and leaves it connected for 5 s.
    fileprivate func flap(_ name: String, times: Int = 1) async throws {
        for _ in 0..<times {
            try await lab("cut", name)
            try await Task.sleep(for: .seconds(3))
            try await lab("heal", name)
            try await Task.sleep(for: .seconds(5))
        }
    }

    fileprivate func stationContainers(on places: [String]) async throws -> [String] {
        var found: [String] = []
        for name in places {
            let result = try await on(name, "docker ps -q --filter name=site_station")
            found += result.output.split(separator: "\n").map { String($0) }
        }
        return found
    }

    /// Waits until the station responds and CephFS takes a write on one of the hosts, and logs the time. The limit
    /// is twice the target, because all lab hosts share the same cores.
    fileprivate func awaitWrite(on places: [String], after event: String) async throws {
        let script = """
            docker ps -q --filter name=site_station | grep -q . &&
            timeout -s KILL 2 sh -c 'dd if=/dev/zero of=$0 count=1 conv=fsync && rm $0' /srv/trivet/drill > /dev/null 2>&1
            """
        let time: Duration = try await eventually("the volume is served after \(event)", within: .seconds(90)) {
            for name in places where try await on(name, script, timeout: 5).succeeded {
                return try await ask("station.weather.example", path: "/latest?count=1", edge: name).code == 200
            }
            return false
        }
        print("drill: the volume was served \(time) after \(event)")
        guard time > Duration.seconds(20) else { return }
        var details = try await trivet("events", "--limit", "40").words
        for name in places { details += try await on(name, "journalctl -n 25 -u trivet-mount").words }
        Issue.record("the volume was served only \(time) after \(event)\n\(details)")
    }
}
