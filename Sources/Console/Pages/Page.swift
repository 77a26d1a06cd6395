import FoundationEssentials
import Platform
import Systems

/// One of the console's pages: a place in the menu, and what stands on it.
protocol Page: Sendable {
    /// Its address, such as `/services`.
    static var path: String { get }
    static var title: String { get }
    func body(_ snapshot: Snapshot, _ now: Date) -> HTML
    /// What prints the same.
    var command: String { get }
}

/// The frame around all pages.
enum Frame {
    /// The menu. A new page is one more here.
    static let pages: [any Page] = [
        StatusPage(), ServicesPage(), HostsPage(), RoutesPage(), DataPage(), BackupsPage(), AlertsPage(), EventsPage(),
        TerminalsPage(),
    ]

    static func render(_ page: some Page, _ snapshot: Snapshot, now: Date) -> HTML {
        let estate = snapshot.status.estate
        let verdict = snapshot.status.verdict
        let sign = verdict.well && snapshot.isLive(now) ? "✓" : "✕"
        let news = verdict.well ? estate : "\(verdict.problems.first ?? "") – \(estate)"
        let visitor = snapshot.visitor
        let menu = pages.map { type(of: $0) }.filter { visitor.rights == .all || $0 != TerminalsPage.self }.map {
            other -> HTML in
            let current: HTML = other.path == type(of: page).path ? " aria-current=\"page\"" : ""
            return "<a href=\"\(other.path)\"\(current)>\(other.title)</a>"
        }
        return """
            <!doctype html>
            <html lang="en">
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <title>\(sign) \(news)</title>
            <link rel="stylesheet" href="/trivet.css">
            <script src="/trivet.js" defer></script>
            <header class="top">
            <a class="estate" href="/">\(legs) \(estate)</a>
            <nav aria-label="Pages">\(menu)</nav>
            <form action="/find" role="search"><input type="search" name="q" aria-label="Find" placeholder="Find …  /"></form>
            <p class="state">\(age(of: snapshot, now))</p>
            </header>
            <main>
            \(page.body(snapshot, now))
            <footer>On the command line: <code>\(page.command)</code>\(visitor.name.isEmpty ? "" : leaving(visitor))</footer>
            </main>
            </html>
            """
    }

    private static func leaving(_ visitor: Visitor) -> HTML {
        """
        <form method="post" action="/leave">\(visitor.name) is logged in: <button class="button">Log out</button> \
        <button class="button" name="where" value="everywhere">Log out everywhere</button></form>
        """
    }

    /// What is old says so, also where no script runs.
    private static func age(of snapshot: Snapshot, _ now: Date) -> HTML {
        let seconds = Int(now.timeIntervalSince(snapshot.at))
        return snapshot.isLive(now)
            ? "<span class=\"live\">live</span>"
            : "<span class=\"warn\">as it was \(Words.age(seconds)) ago: no host answers</span>"
    }

    private static let legs: HTML = """
        <svg width="22" height="22" viewBox="0 0 22 22" aria-hidden="true"><path d="M1 5h20M5 5v13M11 5v15M17 5v13" fill="none" \
        stroke="currentColor" stroke-width="3.2" stroke-linecap="round"/></svg>
        """

    /// Where there is no estate yet, or a visitor is not known.
    static func plain(_ title: String, _ body: HTML) -> HTML {
        """
        <!doctype html>
        <html lang="en">
        <meta charset="utf-8">
        <meta name="viewport" content="width=device-width, initial-scale=1">
        <title>\(title)</title>
        <link rel="stylesheet" href="/trivet.css">
        <script src="/trivet.js" defer></script>
        <main class="alone"><h1>\(title)</h1>\(body)</main>
        </html>
        """
    }
}
