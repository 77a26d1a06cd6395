import ArgumentParser
import Estate
import FoundationEssentials
import Operations
import Planning
import Systems

struct MetricsCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "metrics",
        abstract: "Show the result of a PromQL query.",
        discussion: """
            With --since, the table summarises each series, and JSON lists every value. Exits with code 2 if the query
            is not valid. An empty result is not an error.

            EXAMPLES
              trivet metrics node_load5
              trivet metrics 'node_load5 > 4' --since 7d --step 5m
              trivet metrics 'up{job="node"}' --format json
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The query. Put it in single quotes to protect it from the shell.") var query: String
    @Option(help: ArgumentHelp("Query a period that ends now, such as 6h or 7d.", valueName: "time")) var since: String?
    @Option(help: ArgumentHelp("Set the time between values. The default gives up to 120 steps.", valueName: "time"))
    var step: String?
    @Option(help: "Choose the output format.") var format = OutputFormat.text

    func validate() throws {
        guard !query.isEmpty, query.utf8.count <= MetricQuery.lengthLimit else {
            throw ValidationError("the query must have 1 to \(MetricQuery.lengthLimit) bytes")
        }
        if step != nil, since == nil { throw ValidationError("--step requires --since, as in: --since 6h --step 1m") }
        for case let text? in [since, step] where (Periods.seconds(text) ?? 0) == 0 {
            throw ValidationError("`\(text)` is not a valid duration: use a form such as 30m, 6h or 7d")
        }
    }

    func run() async throws {
        let request = MetricQuery(query, seconds: since.flatMap(Periods.seconds), step: step.flatMap(Periods.seconds))
        let series = try await MetricsClient(estate.context()).series(of: request)
        switch format {
        case .json: try Listing.json(series)
        case .text where series.isEmpty: Terminal.say(MetricsText.noResult)
        case .text: print(MetricsText.table(series, isPeriod: since != nil))
        }
    }
}

/// Formats the text output of `trivet metrics`.
enum MetricsText {
    static let noResult =
        "the query returned no series: its condition is not met, or no metric has this name and labels"

    static func table(_ series: [MetricSeries], isPeriod: Bool) -> String {
        // A query such as `up[5m]` returns several values without `--since`.
        let isSummary = isPeriod || series.contains { $0.values.count > 1 }
        var rows: [[String]] = [isSummary ? ["SERIES", "MIN", "MAX", "LAST", "LAST SEEN"] : ["SERIES", "VALUE"]]
        for one in series {
            guard let last = one.values.last else { continue }
            let name = one.selector.visible
            let value: String = last.number.map(MetricSeries.text) ?? last.value.visible
            let lowest: String = one.numbers.min().map(MetricSeries.text) ?? "-"
            let highest: String = one.numbers.max().map(MetricSeries.text) ?? "-"
            let time = Date(timeIntervalSince1970: Double(last.time)).ISO8601Format()
            rows.append(isSummary ? [name, lowest, highest, value, time] : [name, value])
        }
        return Listing.table(rows)
    }
}
