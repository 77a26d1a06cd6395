import ArgumentParser
import Escaping
import FoundationEssentials
import Operations
import Planning
import Platform
import Systems

struct RequestsCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "requests",
        abstract: "List or summarise visitors' requests from all hosts.",
        discussion: """
            Requests are listed oldest first, with times in UTC. A summary covers one hour unless you give --since. The
            output names any host that does not respond.

            EXAMPLES
              trivet requests
              trivet requests weather.example --status 5xx --since 1h
              trivet requests --path /wp-login.php --format json
              trivet requests --summary --since 7d
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "Show only this route, or all routes of this host name.", completion: .estate(.routes))
    var route: String?
    @Option(help: "Show only these status codes or classes, such as 404,5xx.") var status: String?
    @Option(help: "Show only paths that start with this text.") var path: String?
    @Option(help: "Start at this time, such as 2h, 14:30 or 2026-01-31.") var since: String?
    @Option(help: "End at this time.") var until: String?
    @Option(help: "List this many of the newest requests.") var limit = 100
    @Flag(help: "Show each route's rate, errors and response times.") var summary = false
    @Option(help: "Choose the output format.") var format = OutputFormat.text

    func validate() throws {
        var faults: [String] = []
        if let status, RequestQuery.statusRanges(status) == nil {
            faults.append("--status takes codes or classes, such as 404 or 404,5xx")
        }
        if let path, !path.hasBytePrefix("/") { faults.append("--path must start with a slash, as in /api") }
        if limit < 1 || limit > RequestQuery.largestLimit {
            faults.append("--limit takes 1 to \(RequestQuery.largestLimit)")
        }
        if !faults.isEmpty { throw ValidationError(faults.joined(separator: "\n")) }
    }

    func run() async throws {
        let now = Date()
        let range = try TimeArgument(now: now).range(tail: nil, since: since, until: until)
        let end: LogTime = min(range.until ?? LogTime(now), LogTime(now))
        let start: LogTime = range.since ?? end.moved(by: -3600)
        var query = RequestQuery()
        query.statuses = status.flatMap(RequestQuery.statusRanges) ?? []
        query.pathPrefix = path
        if summary || since != nil { query.since = start.nanoseconds / 1_000_000 }
        if let last = range.until { query.until = last.nanoseconds / 1_000_000 }
        if !summary { query.limit = limit }
        let report = try await RequestsClient(estate.context()).search(query, route: route)
        if summary {
            let seconds: Int = (end.nanoseconds - start.nanoseconds) / 1_000_000_000
            try Listing.print(RouteTraffic.rows(of: report, seconds: seconds), as: format)
        } else {
            try Listing.print(report.requests, as: format)
        }
        printRemarks(on: report)
    }

    private func printRemarks(on report: RequestReport) {
        if report.requests.isEmpty, report.totals.isEmpty, format == .text { Terminal.say("No requests match.") }
        if report.requests.count == limit {
            Terminal.say("The list is limited to the newest \(limit). Use --limit or --until to see earlier requests.")
        }
        for warning in report.warnings.sorted() { Terminal.say(warning.visible) }
        TerminalDialogue().reportUnresponsive(report.missing)
    }
}
