import Testing
import Timeouts

@testable import Agent
@testable import Systems

struct NewRoutesTests {
    @Test func `a new route has no events until it has served for ten seconds`() {
        let start = TaskClock.now
        var tracker = NewRoutes()
        _ = tracker.revise([], routes: [], now: start)
        let task = RoutingTable.Upstream(address: "10.0.0.1", port: 80, task: "t", node: "n")
        var events: [String] = []
        for (step, isServed) in [true, false, true, true, false, true].enumerated() {
            let route = RoutingTable.Route(host: "a", stack: "s", service: "s_web", upstreams: isServed ? [task] : [])
            let what = isServed ? JournalEntry.What.routeServed : JournalEntry.What.routeLost
            let now = start.advanced(by: .seconds(step * 10))
            let changes = tracker.revise([SwarmChanges.Change(what: what, subject: "a")], routes: [route], now: now)
            events += changes.map(\.what)
        }
        #expect(events == ["new route served", "route lost its last task", "route served again"])
    }
}
