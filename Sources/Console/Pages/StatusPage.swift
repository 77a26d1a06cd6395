import EngineTypes
import Escaping
import Estate
import FoundationEssentials
import Platform
import Systems

/// The home page, which shows the estate's health, the problems that need attention, and the stacks.
struct StatusPage: Page {
    static let path = "/"
    static let title = "Status"
    let command = "trivet status"

    /// A problem, alert or warning, with the suggested command.
    private struct Notice {
        var text: String
        var isBad: Bool
        var next = ""

        /// Whether the message concerns a watch. No field identifies the watch, but alert texts start with its name.
        func isAbout(_ watch: AlertsReport.Watch) -> Bool {
            text.hasPrefix("\(watch.name) ") || text.hasPrefix("\(watch.name):")
        }
    }

    func body(_ snapshot: Snapshot, _ now: Date) -> HTML {
        let status = snapshot.status
        let news = news(snapshot)
        // The banner already shows the first problem, so the list omits it.
        let isInBanner = snapshot.isLive(now) && !status.verdict.well
        let hosts: [HostStatus] = snapshot.visitor.mayOpen(HostsPage.path) ? status.hosts : []
        return """
            \(banner(snapshot, now, next: news.first?.next ?? ""))
            <div class="legs">\(hosts.map { hostCard($0, snapshot) })</div>
            \(todo(Array(news.dropFirst(isInBanner ? 1 : 0))))
            <div class="two">
            <section><div class="head"><h2>Stacks</h2><a href="/services">\(PageText.count(status.services.count, "service"))</a></div>\
            \(StacksPage.table(snapshot, isBrief: true))\(StacksPage.room(status.spareMemory))</section>
            <aside>\(routes(snapshot))\(systems(status))\(watches(snapshot, news, now))\(events(snapshot))</aside>
            </div>
            """
    }

    private func banner(_ snapshot: Snapshot, _ now: Date, next: String) -> HTML {
        let verdict = snapshot.status.verdict
        let more = verdict.problems.count - (verdict.consequences ?? []).count - 1
        // The problem is not capitalised, because it may start with a host name.
        var first = verdict.well ? "All is well" : verdict.problems.first ?? "Not healthy"
        if let sites = verdict.sites { first = "\(PageText.sentence(sites)) \(first)" }
        let others = more > 0 ? ", and \(PageText.count(more, "other problem"))" : ""
        // A single host is never fault-tolerant, so that needs no warning.
        let tolerance: String =
            snapshot.status.hosts.count == 1
            ? "everything runs on one host"
            : verdict.mayLoseAHost ? snapshot.status.toleranceSentence : "not fault-tolerant"
        let second: String = snapshot.visitor.stacks.map { "you have access to \(PageText.list($0))" } ?? tolerance
        let running = snapshot.containers.count { $0.state == .running }
        guard snapshot.isLive(now) else {
            let before = PageText.age(Int(now.timeIntervalSince(snapshot.at)))
            return """
                <div class="plate ill"><h1><em>✕</em> No host responds.<span>This page shows the state from \(before) ago.</span></h1></div>
                """
        }
        let look = "plate" + (verdict.well ? "" : " ill") + (first.count > 45 ? " long" : "")
        return """
            <div class="\(look)">
            <h1><em>\(verdict.well ? "✓" : "✕")</em> \(first)\(others).<span>\(PageText.sentence(second))</span></h1>
            <p>\(verdict.well || next.isEmpty ? "" : "\(PageText.command(next))<br>" as HTML)\
            \(PageText.count(running, "container"))<br>\(PageText.count(snapshot.status.allRouteNames.count, "route"))</p></div>
            """
    }

    private static func consequence(ofLosing host: String, containers: Int, in status: EstateStatus) -> String {
        guard status.hosts.count > 1 else {
            let way: String = status.wayToFaultTolerance?.replacingBytes("`", with: "") ?? ""
            return "If \(host) fails, all services are down until it returns. \(way)"
        }
        guard status.verdict.mayLoseAHost else { return "If \(host) fails now, it may cause an outage." }
        let pinned = status.pinnedServices(on: host).joined(separator: ", ")
        guard pinned.isEmpty else { return "If \(host) fails, these services are down until it returns: \(pinned)." }
        guard containers > 0 else { return "If \(host) fails, no service is affected." }
        return "If \(host) fails, its \(PageText.count(containers, "container")) start elsewhere within seconds."
    }

    private func hostCard(_ host: HostStatus, _ snapshot: Snapshot) -> HTML {
        guard host.answered else {
            return """
                <section class="leg lost"><h2><a href="/hosts/\(host.name)">\(host.name)</a> \(PageText.bad("does not respond"))</h2>
                <p>\(host.problem ?? "")</p></section>
                """
        }
        var roles = host.swarm?.leader == true ? ["Swarm leader"] : []
        if snapshot.status.database?.writer == host.name { roles.append("database writer") }
        if snapshot.status.postgres?.primary == host.name { roles.append("PostgreSQL primary") }
        let count = snapshot.containers.count { $0.host == host.name && $0.state == .running && !$0.stack.isEmpty }
        let consequence = Self.consequence(ofLosing: host.name, containers: count, in: snapshot.status)
        return """
            <section class="leg"><h2><a href="/hosts/\(host.name)">\(host.name)</a> <small>\(PageText.list(roles))</small></h2>
            <dl>\(meter("Memory", host.memory))\(meter("Disk", host.disk))</dl>
            <p>\(consequence)</p></section>
            """
    }

    private func meter(_ name: String, _ share: Amount?) -> HTML {
        guard let share, share.total > 0 else { return "" }
        let percent = share.used * 100 / share.total
        return """
            <dt>\(name)</dt><dd><meter min="0" max="100" high="85" value="\(percent)">\(percent) %</meter></dd>\
            <dd class="num">\(PageText.gibibytes(share.used)) of \(PageText.gibibytes(share.total)) G</dd>
            """
    }

    /// Merges problems, alerts and warnings. An alert that repeats a problem is listed only once.
    private func news(_ snapshot: Snapshot) -> [Notice] {
        let problems = snapshot.status.verdict.problems
        // The alert about a lost host begins with the state of the sites, which the banner has.
        let alerts = (snapshot.alerts?.alerts ?? []).filter { $0.quiet == nil }.map { alert in
            var alert = alert
            if alert.name == DefaultAlert.hostDown.rawValue {
                alert.summary = problems.first(where: alert.summary.hasSuffix) ?? alert.summary
            }
            return alert
        }
        let notes: [String] = snapshot.status.notes.filter { note in !alerts.contains { $0.summary == note } }
        let warnings: [String] = notes + snapshot.status.missingSafeguards
        return problems.map { problem in
            Notice(text: problem, isBad: true, next: alerts.first { $0.summary == problem }?.next ?? "")
        }
            + alerts.filter { !problems.contains($0.summary) }.map {
                Notice(text: $0.summary, isBad: $0.severity == "critical", next: $0.next)
            } + warnings.map { Notice(text: $0, isBad: false) }
    }

    private func todo(_ news: [Notice]) -> HTML {
        let rows = news.map { one -> HTML in
            let look: String = one.isBad ? "bad" : "warn"
            return
                "<li><span class=\"\(look)\">\(PageText.withCode(one.text))</span> <span class=\"soft\">\(PageText.command(one.next))</span></li>"
        }
        return rows.isEmpty ? "" : "<ul class=\"todo\" aria-label=\"Needs attention\">\(rows)</ul>"
    }

    private func routes(_ snapshot: Snapshot) -> HTML {
        var rows: [HTML] = snapshot.status.routes.map { RoutesPage.row($0, snapshot) }
        for route in snapshot.status.edgeRoutes ?? [] {
            let kind: String = route.isRedirect ? "redirect" : "outside"
            rows.append("<tr><td>\(RoutesPage.link(route.host, snapshot))</td><td class=\"soft\">\(kind)</td></tr>")
        }
        guard !rows.isEmpty else { return "" }
        let shown: [HTML] = Array(rows.prefix(6))
        return """
            <section><div class="head"><h2>Routes</h2><a href="/routes">all \(rows.count)</a></div>
            <table><tbody>\(shown)</tbody></table></section>
            """
    }

    private func systems(_ status: EstateStatus) -> HTML {
        var rows: [HTML] = []
        if let storage = status.storage, storage.isCeph {
            let share = storage.space.map { $0.total > 0 ? ", \($0.used * 100 / $0.total) % full" : "" } ?? ""
            let state = storage.problems.isEmpty ? PageText.good("3 copies\(share)") : PageText.bad(storage.problems[0])
            rows.append("<div class=\"pair\"><span>Storage</span>\(state)</div>")
        }
        if let database = status.database {
            let present: Int = database.members.count { $0.state != nil }
            let state = database.problems.first.map(PageText.bad) ?? members(present, of: database.members.count)
            rows.append("<div class=\"pair\"><span>Databases</span>\(state)</div>")
        }
        if let postgres = status.postgres {
            let present: Int = postgres.members.count { postgres.isReady($0.host) }
            let state = postgres.problems.first.map(PageText.bad) ?? members(present, of: postgres.members.count)
            rows.append("<div class=\"pair\"><span>PostgreSQL</span>\(state)</div>")
        }
        return rows.isEmpty ? "" : "<section><div class=\"head\"><h2>Data</h2></div>\(rows)</section>"
    }

    private func members(_ present: Int, of all: Int) -> HTML {
        let count: String = PageText.count(all, "member")
        return present == all ? PageText.good(count) : PageText.bad("\(present) of \(count)")
    }

    /// Lists the watches, except failing ones that already appear among the problems.
    private func watches(_ snapshot: Snapshot, _ news: [Notice], _ now: Date) -> HTML {
        let all = snapshot.alerts?.watches ?? []
        let rest = all.filter { watch in
            watch.isWell || !news.contains { $0.isAbout(watch) }
        }
        guard !rest.isEmpty else { return "" }
        return """
            <section><div class="head"><h2>Watches</h2><a href="/alerts">all \(all.count)</a></div>
            <table><tbody>\(rest.prefix(6).map { AlertsPage.row($0, now) })</tbody></table></section>
            """
    }

    private func events(_ snapshot: Snapshot) -> HTML {
        let rows = snapshot.events.prefix(8).map(EventsPage.row)
        return """
            <section><div class="head"><h2>Events</h2><a href="/events">all</a></div><ol class="news">\(rows)</ol></section>
            """
    }
}

extension Snapshot {
    /// The HTML of the status page, which is the console's home page.
    package var firstPage: String { Frame.render(StatusPage(), self, now: at).text }
}
