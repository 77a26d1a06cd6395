import Synchronization
import TestSupport
import Testing
import Timeouts

@testable import Agent
@testable import Systems

@Suite(.testClock) struct FrontPagesTests {
    private let routes: [RoutingTable.Route] = (0..<300).map {
        RoutingTable.Route(host: "site\($0).example", stack: "shop", service: "shop_web", upstreams: [])
    }

    @Test func `a service with many routes gets 32 requests at a time, and all routes get a result`() async {
        let started = Mutex(0)
        var results: [String: String] = [:]
        await FrontPages.request(routes, lastVisited: [:], until: TaskClock.now + .seconds(10)) { route in
            started.withLock { $0 += 1 }
            return route.host
        } onResult: { route, failure in
            let count: Int = started.withLock { $0 }
            #expect(count <= results.count + 32)
            results[route] = failure
        }
        #expect(results.count == 300)
        #expect(results.allSatisfy { $0.key == $0.value })
    }

    @Test func `the alert's requests wait while a failover starts tasks, but not for ever`() {
        var table = RoutingTable(routes: [routes[0]])
        #expect(FrontPages.awaitsFailover(table, after: .seconds(5)))
        #expect(!FrontPages.awaitsFailover(table, after: .seconds(15)))
        table.routes[0].upstreams = [.init(address: "10.0.0.1", port: 80, task: "task", node: "kestrel")]
        #expect(!FrontPages.awaitsFailover(table, after: .seconds(5)))
    }

    @Test func `the routes that a reading had no time for come first in the next one`() async {
        var visited: [String: TaskClock.Instant] = [:]
        for reading in 1...3 {
            await FrontPages.request(routes, lastVisited: visited, until: TaskClock.now) { _ in
                nil
            } onResult: { route, _ in
                visited[route] = TaskClock.Instant(elapsed: .seconds(reading))
            }
            #expect(visited.count == 32 * reading)
        }
    }
}
