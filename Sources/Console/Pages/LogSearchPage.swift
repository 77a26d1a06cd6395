import Escaping
import Estate
import FoundationEssentials
import Platform
import Systems

/// The page that searches the logs of all containers.
struct LogSearchPage: Page {
    static let path = "/logs"
    static let title = "Logs"
    static let periods = ["15m", "1h", "6h", "1d", "7d", "90d"]
    /// Marks the place of the matches while the search runs. No escaped text can contain it.
    static let placeholder: HTML = "<!--matches-->"

    var pattern = ""
    /// The stack or service to search. An empty name selects all containers.
    var name = ""
    /// One of ``periods``.
    var period = "1d"
    var result: LogSearchResult?

    var command: String {
        let scope = name.isEmpty ? "" : " \(Quote.shell(name))"
        return "trivet logs\(scope) --grep \(pattern.isEmpty ? "PATTERN" : Quote.shell(pattern)) -i --since \(period)"
    }

    func search(now: Date) -> LogSearch {
        var search = LogSearch(pattern: pattern)
        search.ignoresCase = true
        search.names = name.isEmpty ? [] : [name]
        search.range.since = LogTime(asked: period, now: now)
        return search
    }

    func body(_ snapshot: Snapshot, _ now: Date) -> HTML {
        var names: Set<String> = [name]
        for service in snapshot.status.services { names.formUnion([service.stack, service.name]) }
        names.remove("")
        let scopes: [HTML] = names.sorted().map { HTML.option($0, label: $0, chosen: name) }
        let times = PageText.options(Self.periods, chosen: period)
        return """
            <h1>Logs</h1>
            <form class="act query" action="\(Self.path)">\
            <input name="grep" value="\(pattern)" aria-label="Regular expression" placeholder="timeout|refused" \
            maxlength="\(LogSearch.patternLimit)" autocapitalize="off" autocorrect="off" spellcheck="false">\
            <select name="name" aria-label="Stack or service"><option value="">All services</option>\(scopes)</select>\
            <select name="since" aria-label="Period">\(times)</select>\
            <button class="button main">Search</button></form>
            \(content)
            """
    }

    /// The attribute `data-static` stops the browser from repeating the search after every change in the estate.
    var content: HTML {
        guard let result else {
            guard pattern.isEmpty else { return "<p class=\"soft searching\">Searching …</p>\(Self.placeholder)" }
            return "<p>Enter a word or a regular expression to search the logs on all hosts.</p>"
        }
        if let fault = result.fault { return "<p data-static>\(PageText.bad(PageText.sentence(fault)))</p>" }
        var parts: [HTML] = result.gaps.map { "<p>\(PageText.warning($0))</p>" }
        if let remark = result.remark { parts.append("<p>\(PageText.sentence(remark))</p>") }
        if !result.lines.isEmpty {
            let lines: [HTML] = result.lines.reversed().map(Self.line)
            parts.append(
                "<div class=\"log\"><header><b>Matches, newest first</b></header><pre tabindex=\"0\">\(lines)</pre></div>"
            )
        }
        return "<div data-static>\(parts)</div>"
    }

    private static func line(_ entry: LogEntry) -> HTML {
        let time: String = LogTime(entry.time)?.text ?? entry.time
        return "<i>\(time) \(entry.source) \(entry.host)</i> \(entry.text)\n"
    }
}
