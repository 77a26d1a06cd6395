import Estate
import Testing

/// The host of `web` and of all three `mailer` tasks loses power, while containers start slowly.
extension SimulationTests {
    private struct Failover {
        let events: [Timeline.Entry]

        init(seed: UInt64, and further: [Fault] = []) async throws {
            let calm = await History(seed: seed, storage: .directory, faults: []).run().timeline
            let start = try #require(calm.entries.first { $0.text.hasPrefix("web.") })
            let host = try #require(World.hostNames.firstIndex { start.text.hasSuffix($0) })
            let faults = [
                Fault(kind: .slowStarts, host: host, duration: .seconds(10)),
                Fault(kind: .powerCut, host: host, duration: .seconds(70)),
            ]
            let timeline = await History(seed: seed, storage: .directory, faults: faults + further).runAsScenario()
            events = Array(timeline.entries.drop { $0.kind != .fault })
        }

        func time(of words: String...) throws -> Duration {
            let event = events.first { event in event.kind != .agent && words.allSatisfy(event.text.contains) }
            return try #require(event, "\(words) is missing in:\n\(Timeline(entries: events).complete)").time
        }
    }

    @Test func `background tasks start after the routes, even if Swarm has marked their host as down`() async throws {
        var markedDownFirst = 0
        for seed in UInt64(1)...4 {
            let failover = try await Failover(seed: seed)
            let served = try failover.time(of: "web.", "starts")
            #expect(try served < failover.time(of: "accepts tasks again"))
            #expect(try served < failover.time(of: "mailer.", "starts"))
            #expect(try failover.time(of: "mailer.", "starts") < served + .seconds(4))
            if try failover.time(of: "Swarm lists", "down") < served { markedDownFirst += 1 }
        }
        #expect(markedDownFirst > 0)
    }

    @Test(arguments: UInt64(1)...2)
    func `background tasks start by themselves if every agent dies while they wait`(seed: UInt64) async throws {
        let crash = Fault(kind: .allAgentsCrash, host: 0, duration: .seconds(50), moment: .pausingNode)
        let failover = try await Failover(seed: seed, and: [crash])
        let started = try failover.time(of: "mailer.", "starts")
        #expect(try started > failover.time(of: "all agents crash"))
        #expect(try started < failover.time(of: "is paused") + .seconds(28))
    }
}
