import Engines
import Estate
import Planning
import Systems
import Timeouts

/// Finds out whether the routes' front pages work, for the status and for the alert about a lost host. It requests them
/// only when somebody asks, and while a host is lost.
final class FrontPages: CancellableService {
    private struct Reading: Sendable, Equatable {
        var at: TaskClock.Instant
        var requested: Set<String>
        /// The server error of each page that has responded, or an empty text for one that works.
        var failures: [String: String] = [:]
        /// The start of the reading from which each page's state comes.
        var visited: [String: TaskClock.Instant] = [:]
        /// Whether all requests have ended.
        var isComplete = false
    }

    private enum Timeouts {
        static let page = Duration.seconds(10)
        static let whileHostIsLost = Duration.seconds(5)
        /// A failover takes seconds, and the alert must not call its sites down.
        static let failover = Duration.seconds(12)
    }

    /// The number of a service's routes that are visited at the same time. The status waits only for about one round.
    private static let width = 32

    private let context: AgentContext
    private let settings: @Sendable () -> [StackUpdates]
    private let wanted = WakeSignal()
    private let isWanted = ObservableValue(false)
    private let reading = ObservableValue<Reading?>(nil)
    private let lostSince = ObservableValue<TaskClock.Instant?>(nil)

    init(context: AgentContext, settings: @escaping @Sendable () -> [StackUpdates]) {
        self.context = context
        self.settings = settings
    }

    /// Adds the state of their front pages to routes. A page that is slower than `patience` keeps its last state.
    ///
    /// - Parameter age: the age up to which earlier responses will do.
    func adding(to routes: [RouteStatus], upTo age: Duration, patience: Duration) async -> [RouteStatus] {
        let asked = TaskClock.now
        if reading.value.map({ asked - $0.at > age }) ?? true {
            isWanted.put(true)
            wanted.raise()
        }
        let subscription = reading.subscribe()
        defer { reading.leave(subscription.number) }
        while reading.value.map({ !$0.isComplete || asked - $0.at > age }) ?? true, TaskClock.now - asked < patience {
            guard (try? await subscription.signal.wait(upTo: patience - (TaskClock.now - asked))) != nil else { break }
        }
        let failures: [String: String] = reading.value?.failures ?? [:]
        let requested: Set<String> = reading.value?.requested ?? []
        return routes.map { (route: RouteStatus) -> RouteStatus in
            var route = route
            route.works = route.problem == nil ? failures[route.host].map(\.isEmpty) : false
            if route.problem == nil, route.works == false { route.failure = failures[route.host] }
            if route.works == nil, requested.contains(route.host) { route.isLate = true }
            return route
        }
    }

    func work() async {
        while (try? await SharedTimer.wait(for: wanted, Timeouts.whileHostIsLost)) != nil {
            let isHostLost: Bool = !context.suspects.current.isEmpty
            lostSince.put(isHostLost ? lostSince.value ?? TaskClock.now : nil)
            guard isHostLost || isWanted.value, let table = await context.table.current() else { continue }
            if !isWanted.value, let since = lostSince.value, Self.awaitsFailover(table, after: TaskClock.now - since) {
                continue
            }
            isWanted.put(false)
            await read(table)
        }
    }

    /// Whether routes still wait for new tasks. Requests would slow those down, and the alert could not use their results.
    static func awaitsFailover(_ table: RoutingTable, after elapsed: Duration) -> Bool {
        let routes: [RoutingTable.Route] = table.withoutRelayedPorts.routes
        return elapsed < Timeouts.failover && routes.contains { $0.isPaused != true && $0.upstreams.isEmpty }
    }

    private func read(_ table: RoutingTable) async {
        let routes = table.withoutRelayedPorts.routes.filter { $0.isPaused != true && !$0.upstreams.isEmpty }
        let watches: [PageCheck] = settings().flatMap { $0.watches ?? [] }
        var current = Reading(at: TaskClock.now, requested: Set(routes.map(\.host)))
        let earlier: Reading = reading.value ?? current
        // An old response says nothing about a page that is slow now.
        for (route, time) in earlier.visited where current.requested.contains(route) {
            current.visited[route] = time
            if current.at - time < .seconds(120) { current.failures[route] = earlier.failures[route] }
        }
        reading.put(current)
        let visitors: [String: PageVisitor] = visitors(of: routes, in: table)
        let end: TaskClock.Instant = current.at + Timeouts.page
        await Self.request(routes, lastVisited: earlier.visited, until: end) { route in
            guard let visitor = visitors[route.stack] else { return nil }
            return await Self.failure(of: route, by: visitor, watches)
        } onResult: { (route: String, failure: String?) in
            current.failures[route] = failure
            current.visited[route] = current.at
            reading.put(current)
        }
        current.isComplete = true
        reading.put(current)
    }

    private func visitors(of routes: [RoutingTable.Route], in table: RoutingTable) -> [String: PageVisitor] {
        var visitors: [String: PageVisitor] = [:]
        for stack in Set(routes.map(\.stack)) {
            visitors[stack] = PageVisitor(context: context, table: table, stack: stack)
            visitors[stack]?.deadline = Timeouts.page
        }
        return visitors
    }

    /// Visits only some routes of each service at a time, because hundreds could overload it. Those that have
    /// waited longest come first, so that a slow service has all its routes visited in successive readings.
    ///
    /// - Parameter end: the time after which no further visit starts.
    static func request(
        _ routes: [RoutingTable.Route],
        lastVisited: [String: TaskClock.Instant],
        until end: TaskClock.Instant,
        by visit: @escaping @Sendable (RoutingTable.Route) async -> String?,
        onResult: (String, String?) -> Void
    ) async {
        let never = TaskClock.Instant(elapsed: .zero)
        let ordered: [RoutingTable.Route] = routes.sorted { (one: RoutingTable.Route, other: RoutingTable.Route) in
            (lastVisited[one.host] ?? never) < (lastVisited[other.host] ?? never)
        }
        await withTaskGroup(of: (RoutingTable.Route, String?).self) { group in
            var waiting: [String: [RoutingTable.Route]] = [:]
            for (service, own) in Dictionary(grouping: ordered, by: \.service) {
                for route in own.prefix(width) { group.addTask { (route, await visit(route)) } }
                waiting[service] = own.dropFirst(width).reversed()
            }
            while let (route, failure) = await group.next() {
                onResult(route.host, failure)
                guard TaskClock.now < end, let next = waiting[route.service]?.popLast() else { continue }
                group.addTask { (next, await visit(next)) }
            }
        }
    }

    /// Returns a page's server error on any task, an empty text if it works on all, or nil if one is too slow.
    private static func failure(of route: RoutingTable.Route, by visitor: PageVisitor, _ watches: [PageCheck]) async
        -> String?
    {
        guard !PageCheck.isErrorIntended(on: route.host, by: watches) else { return "" }
        return await withTaskGroup(of: PageVisitor.Visit?.self) { group in
            for index in route.upstreams.indices {
                group.addTask { try? await visitor.visit([.frontPage(of: route.host)], at: .task(index)).first }
            }
            var isComplete = true
            for await visit in group {
                if visit?.status == nil { isComplete = false }
                guard visit?.status ?? 0 >= 500 else { continue }
                group.cancelAll()
                return visit?.failure
            }
            return isComplete ? "" : nil
        }
    }

    /// Exports how many sites are down, but only while a host is lost and the pages have just been requested.
    func metrics(_ page: inout MetricsPage) async {
        guard let since = lostSince.value, let reading = reading.value, reading.at >= since,
            let routes = await context.table.current()?.withoutRelayedPorts.routes.filter({ $0.isPaused != true }),
            !routes.isEmpty
        else { return }
        let down: Int = routes.count { $0.upstreams.isEmpty || reading.failures[$0.host]?.isEmpty == false }
        let working: Int = routes.count { !$0.upstreams.isEmpty && reading.failures[$0.host]?.isEmpty == true }
        guard working == routes.count || (down > 0 && reading.at - since >= Timeouts.failover) else { return }
        page.family("trivet_sites_down", "gauge", "Routes whose front page fails, while another host is lost.")
        page.sample([], down)
    }
}
