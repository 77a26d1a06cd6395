import Estate
import FoundationEssentials
import Planning
import Platform
import Systems

/// The page that lists all hosts.
struct HostsPage: Page {
    static let path = "/hosts"
    static let title = "Hosts"
    let command = "trivet status"

    func body(_ snapshot: Snapshot, _ now: Date) -> HTML {
        let rows = snapshot.status.hosts.map { host -> HTML in
            let condition = host.problem.map(PageText.warning) ?? PageText.good("online")
            let state = host.answered ? condition : PageText.bad("does not respond")
            let cores: String = host.cores.map { String($0) } ?? ""
            let up = host.uptime.map(PageText.age) ?? ""
            let load = host.load.first.map { "\(Double(Int($0 * 10)) / 10)" } ?? ""
            return """
                <tr><td><a href="/hosts/\(host.name)">\(host.name)</a></td><td>\(state)</td><td class="wide">\(host.address)</td><td class="num">\(host.containersRunning ?? 0)</td>\
                \(Table.share(host.memory))\(Table.share(host.disk))<td class="num">\(cores)</td><td class="num">\(load)</td><td class="num wide" data-n="\(host.uptime ?? 0)">\(up)</td><td class="wide soft">\(host.release ?? "")</td></tr>
                """
        }
        return """
            <h1>Hosts</h1>
            <table><thead><tr><th scope="col">Host</th><th scope="col">State</th><th scope="col" class="wide">Address</th><th scope="col" class="num">Containers</th>\
            <th scope="col" class="num">Memory</th><th scope="col" class="num">Disk</th><th scope="col" class="num">Cores</th>\
            <th scope="col" class="num">Load</th><th scope="col" class="num wide">Up</th><th scope="col" class="wide">Debian</th></tr></thead><tbody>\(rows)</tbody></table>
            \(StacksPage.room(snapshot.status.spareMemory))
            """
    }
}

/// The page that lists all routes and their healthy tasks.
struct RoutesPage: Page {
    static let path = "/routes"
    static let title = "Routes"
    let command = "trivet routes"
    var needs: ConsoleDetails.Selection? { ConsoleDetails.Selection([.edges]) }

    func body(_ snapshot: Snapshot, _ now: Date) -> HTML {
        guard !snapshot.status.allRouteNames.isEmpty else {
            return """
                <h1>Routes</h1>
                <p>No stack has a route yet. Add <code>routes: { weather.example: web:80 }</code> to a stack, then run <code>trivet apply</code>.</p>
                """
        }
        var rows: [HTML] = snapshot.status.routes.map { route -> HTML in
            let validity = certificate(of: RouteKey(route.host).name, snapshot, now)
            let service = PageText.service(route.service)
            return Self.row(
                route,
                snapshot,
                "<td>\(service)</td><td>\(access(to: route.host, snapshot))</td><td>\(validity)</td>"
            )
        }
        for route in snapshot.status.edgeRoutes ?? [] {
            let site = Self.link(route.host, snapshot)
            let validity = certificate(of: RouteKey(route.host).name, snapshot, now)
            let access = access(to: route.host, snapshot)
            rows.append(
                "<tr><td>\(site)</td><td>\(route.destination)</td><td>\(access)</td><td>\(validity)</td><td></td></tr>"
            )
        }
        return """
            <h1>Routes</h1>
            <table><thead><tr><th scope="col">Site</th><th scope="col">Service</th><th scope="col">Access</th><th scope="col">Certificate</th><th scope="col">Healthy tasks</th></tr></thead>
            <tbody>\(rows)</tbody></table>
            """
    }

    /// Returns a link that opens the site in a new tab, without a referrer or access to the console's window.
    static func link(_ name: String, _ snapshot: Snapshot) -> HTML {
        if RouteKey(name).isWildcard { return "<code>\(name)</code>" }
        let address = snapshot.sites[name] ?? "https://\(name)/"
        return "<a class=\"do\" href=\"\(address)\" target=\"_blank\" rel=\"noopener noreferrer\">\(name)</a>"
    }

    static func row(_ route: RouteStatus, _ snapshot: Snapshot, _ more: HTML = "") -> HTML {
        let isPaused: Bool = snapshot.status.services.contains { $0.name == route.service && $0.paused != nil }
        let health: HTML = route.problem.map(PageText.bad) ?? PageText.good("\(route.upstreams)")
        let state: HTML = isPaused ? "<span class=\"off\">paused</span>" : health
        if route.relayedPort != nil { return "<tr><td><code>\(route.host)</code></td>\(more)<td>\(state)</td></tr>" }
        return "<tr><td>\(link(route.host, snapshot))</td>\(more)<td>\(state)</td></tr>"
    }

    private func access(to route: String, _ snapshot: Snapshot) -> HTML {
        guard let guards = snapshot.details.guards else { return "<span class=\"off\">unknown</span>" }
        return guards[route].map { "\($0)" } ?? "<span class=\"soft\">no login</span>"
    }

    /// Describes the certificate of a name. If the hosts have different ones, it takes the one that expires first.
    private func certificate(of name: String, _ snapshot: Snapshot, _ now: Date) -> HTML {
        guard let edges = snapshot.details.edges else { return "<span class=\"off\">unknown</span>" }
        let own: [EdgeStatus.Certificate] = edges.flatMap(\.certificates).filter { $0.name == name }
        guard let end = own.map(\.until).min() else { return "<span class=\"off\">none on the hosts</span>" }
        guard end > now else { return PageText.bad("expired \(PageText.ago(end, now))") }
        return PageText.good("valid for \(PageText.age(Int(end.timeIntervalSince(now))))")
    }
}

/// The page that lists firing alerts, watches and silences.
struct AlertsPage: Page {
    static let path = "/alerts"
    static let title = "Alerts"
    let command = "trivet alerts"

    func body(_ snapshot: Snapshot, _ now: Date) -> HTML {
        guard let report = snapshot.alerts else {
            return "<h1>Alerts</h1><p>Alert information is unavailable right now.</p>"
        }
        let alerts = report.alerts.map { alert -> HTML in
            let text = alert.severity == "critical" ? PageText.bad(alert.summary) : PageText.warning(alert.summary)
            return """
                <li>\(text) <span class="soft">for \(PageText.age(Int(now.timeIntervalSince(alert.since))))\(alert.quiet.map { ", \($0)" } ?? "")</span> \
                \(alert.next == command ? "" : PageText.command(alert.next))</li>
                """
        }
        let silences = report.silences.map { silence -> HTML in
            "<tr><td>\(silence.what)</td><td>\(silence.who): \(silence.why)</td><td>\(silence.until.ISO8601Format())</td></tr>"
        }
        return """
            <h1>Alerts</h1>
            \(alerts.isEmpty ? "<p>\(PageText.good("No alerts are firing."))</p>" : "<ul class=\"todo\">\(alerts)</ul>" as HTML)
            \(report.watches.isEmpty ? "" : "<h2>Watches</h2><table><tbody>\(report.watches.map { Self.row($0, now) })</tbody></table>" as HTML)
            \(silences.isEmpty ? "" : "<h2>Silenced</h2><table><tbody>\(silences)</tbody></table>" as HTML)
            """
    }

    static func row(_ watch: AlertsReport.Watch, _ now: Date) -> HTML {
        let text = watch.now + (watch.last.map { ", \(PageText.ago($0, now))" } ?? "")
        return
            "<tr><td>\(watch.name)</td><td class=\"num\">\(watch.isWell ? PageText.good(text) : PageText.bad(text))</td></tr>"
    }
}

/// The page that lists the events of all hosts, newest first.
struct EventsPage: Page {
    static let path = "/events"
    static let title = "Events"
    let command = "trivet events"

    func body(_ snapshot: Snapshot, _ now: Date) -> HTML {
        "<h1>Events</h1><ol class=\"news\">\(snapshot.events.map(Self.row))</ol>"
    }

    static func row(_ event: JournalEntry) -> HTML {
        // An alert's text is in the present tense, but the event says nothing about the present.
        if event.what == JournalEntry.What.alertOver {
            return
                "<li>\(PageText.time(event.time))<span class=\"soft\">\(PageText.good("Resolved")): <s>\(event.subject)</s></span></li>"
        }
        if event.what == JournalEntry.What.alert {
            return "<li>\(PageText.time(event.time))<span>An alert began: \(event.subject)</span></li>"
        }
        let who = event.who == "agent" ? "" : " by \(event.who) on \(event.host)"
        let detail = event.detail.isEmpty ? "" : ": \(event.detail)"
        return """
            <li>\(PageText.time(event.time))\
            <span><b>\(event.subject)</b> \(event.what)\(who)\(detail)</span></li>
            """
    }
}
