import FoundationEssentials
package import Platform
package import Systems

package enum LogSearchAPI {
    /// Searches the logs on all hosts, or only on this one with `local=true`.
    package static let search = AgentRoute<NoContent, LogSearchResult>(.get, "/v1/estate/logs/search")

    package static func request(for wanted: LogSearch) -> AgentRoute<NoContent, LogSearchResult> {
        var route = search.query("pattern", wanted.pattern).query("ignoreCase", wanted.ignoresCase)
        route = route.query("since", wanted.range.since?.seconds).query("until", wanted.range.until?.seconds)
        route = route.query("tail", wanted.range.tail).query("seconds", wanted.seconds)
        return wanted.names.isEmpty ? route : route.query("names", wanted.names.joined(separator: ","))
    }

    /// Reads the query that ``request(for:)`` has written.
    package static func read(query: (Substring) -> String?) -> LogSearch {
        var wanted = LogSearch(pattern: query("pattern") ?? "")
        wanted.ignoresCase = query("ignoreCase") == "true"
        wanted.names = (query("names") ?? "").split(separator: ",").map { String($0) }
        wanted.range.since = query("since").flatMap { LogTime(asked: $0, now: Date()) }
        wanted.range.until = query("until").flatMap { LogTime(asked: $0, now: Date()) }
        wanted.range.tail = query("tail").flatMap { Int($0) }
        wanted.seconds = query("seconds").flatMap { Int($0) } ?? LogSearch.defaultSeconds
        return wanted
    }

    /// Whether a request is a search, whose response takes much longer than others.
    package static func isSearch(_ target: String) -> Bool { target.utf8.starts(with: search.path.utf8) }
}
