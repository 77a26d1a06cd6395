import AgentAPI
import EngineTypes
import Engines
import FoundationEssentials
import Hosts
import Hummingbird
import Planning
import Systems
import Timeouts

/// Counts the HTTP 5xx responses that Caddy has sent for given routes, across all hosts.
struct RouteErrors: Sendable {
    let peers: Peers

    func add(to router: Router<BasicRequestContext>) {
        router.serve(EdgeAPI.serverErrors) { call in
            let routes = call.query("routes")?.split(separator: ",").map(String.init) ?? []
            return UInt32(clamping: await own(routes, within: call.query("seconds").flatMap(Double.init) ?? 0))
        }
    }

    /// Counts the server errors of the last `seconds` on all hosts. Each host measures the period with its own clock.
    func count(_ routes: [String], within seconds: Double) async -> Int {
        guard !routes.isEmpty else { return 0 }
        async let others = peers.ask(
            EdgeAPI.serverErrors.query("routes", routes.joined(separator: ",")).query("seconds", seconds)
        )
        return await own(routes, within: seconds) + others.reduce(0) { $0 + Int($1.value ?? 0) }
    }

    private func own(_ routes: [String], within seconds: Double) async -> Int {
        let since = TaskClock.date.timeIntervalSince1970 - seconds
        guard let changed = FileStatus(RequestLog.caddyFile)?.modified, changed >= since - 1 else { return 0 }
        async let archived = Self.archived(routes, since: since)
        let recent: Int = await blocking { Self.logged(routes, since: since) }
        return await max(recent, archived)
    }

    /// Counts the errors in the recorder's archive, if Caddy's log may not reach back far enough. The archive alone
    /// would miss the errors of the last second.
    private static func archived(_ routes: [String], since: Double) async -> Int {
        let rotated = CaddyLogTail().rotated
        guard !routes.isEmpty, rotated.count >= RequestLog.rotatedFiles, let oldest = FileStatus(rotated[0]),
            oldest.modified > since
        else { return 0 }
        var query = RequestQuery()
        query.routes = routes
        query.since = Int(clamping: since * 1000)
        let report = await answer(within: 1.5) { [query] in try await RequestSearch.inChildProcess(query) }
        guard let report else { return 0 }
        return report.totals.values.reduce(0) { $0 + $1.serverErrors }
    }

    /// Counts the errors in Caddy's current and rotated logs, which it reads in batches. Planned outages do not count.
    static func logged(_ routes: [String], since: Double, in log: CaddyLogTail = CaddyLogTail()) -> Int {
        let wanted: Set<RequestRecord.Bytes> = Set(routes.map { Array($0.utf8)[...] })
        var position = log.start(ofLinesSince: since)
        var count = 0
        while let batch = log.read(after: position) {
            for line in batch.lines {
                guard let request = CaddyLogLine.parse(line), request.isServerError else { continue }
                if Double(request.time) >= since * 1000, wanted.contains(request.route) { count += 1 }
            }
            guard batch.hasMore else { break }
            position = batch.end
        }
        return count
    }
}
