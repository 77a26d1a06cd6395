import FoundationEssentials
package import Platform
package import Systems

package enum LogsAPI {
    /// Streams the logs of all hosts in the order of time, or only those of this host with `local=true`.
    package static let stream = AgentRoute<NoContent, LogRecords>(.get, "/v1/estate/logs")
    /// Does the same for the containers of `stacks`. An agent that would ignore this parameter lacks the path.
    package static let streamOfStacks = AgentRoute<NoContent, LogRecords>(.get, "/v1/estate/stack-logs")
    /// Returns the last `tail` lines of a task. Only a Swarm manager can tell on which host they are.
    package static let lastLines = AgentRoute<NoContent, [String]>(.get, "/v1/tasks/:id/last-lines")

    package static func request(for query: LogQuery) -> AgentRoute<NoContent, LogRecords> {
        var route = stream
        if let stacks = query.stacks { route = streamOfStacks.query("stacks", stacks.joined(separator: ",")) }
        route = route.query("names", query.names.joined(separator: ",")).query("host", query.host)
        route = route.query("since", query.range.since?.seconds).query("until", query.range.until?.seconds)
        route = route.query("tail", query.range.tail).query("follow", query.following?.rawValue)
        route = route.query("pattern", query.pattern).query("seconds", query.seconds)
        let places: [String] = query.delivered.map { "\($0.key)-\($0.value.nanoseconds)" }.sorted()
        if !places.isEmpty { route = route.query("delivered", places.joined(separator: ",")) }
        if query.ignoresCase { route = route.query("ignoreCase", true) }
        return query.isLive ? route.query("live", true) : route
    }

    /// Reads the query that ``request(for:)`` has written. Returns nil if it is not valid.
    package static func read(_ item: (Substring) -> String?) -> LogQuery? {
        let names: [String] = (item("names") ?? "").split(separator: ",").map { String($0) }
        var query = LogQuery(names: names, host: item("host"))
        if let stacks = item("stacks") { query.stacks = stacks.split(separator: ",").map { String($0) } }
        query.range.since = item("since").flatMap { LogTime(asked: $0, now: Date()) }
        query.range.until = item("until").flatMap { LogTime(asked: $0, now: Date()) }
        query.range.tail = item("tail").flatMap { Int($0) }
        query.following = item("follow").flatMap { LogQuery.Following(rawValue: $0) }
        for place in (item("delivered") ?? "").split(separator: ",") {
            guard let dash = place.lastIndex(of: "-"), let time = Int(place[dash...].dropFirst()), time < Int.max
            else { return nil }
            query.delivered[String(place[..<dash])] = LogTime(nanoseconds: time)
        }
        query.isLive = item("live") == "true"
        query.pattern = item("pattern")
        query.ignoresCase = item("ignoreCase") == "true"
        query.seconds = item("seconds").flatMap { Int($0) }
        guard (item("since") == nil) == (query.range.since == nil), (item("until") == nil) == (query.range.until == nil)
        else { return nil }
        guard item("tail") == nil || (query.range.tail ?? -1) >= 0 else { return nil }
        guard query.pattern != nil || !names.isEmpty else { return nil }
        // A quiet host would hold up a merged stream for ever, so a reader follows each host separately.
        let canFollow: Bool = query.following != nil && query.host != nil && query.pattern == nil
        return item("follow") == nil || canFollow ? query : nil
    }
}

/// One item of ``LogsAPI/stream``. Times are nanoseconds since 1970.
package enum LogMessage: Sendable, Equatable, Codable {
    /// Precedes a host's lines. The host began to read them at this time of its own clock.
    case start(host: String, time: Int)
    case line(entry: LogEntry, container: String)
    /// A sentence about one container's log, for example that it cannot be read.
    case remark(text: String)
    /// Adds to the number of logs that a search has selected, and to the number that it has finished.
    case searching(selected: Int, finished: Int)
    /// Follows a host's matches, and describes its search.
    case searched(result: LogSearchResult)
    /// Replaces the rest of a host's messages.
    case missing(host: String, reason: String, time: Int)
}
