import EngineTypes
import Estate
import FoundationEssentials
import Platform
import Systems

/// The page of one host, with its containers, problems, metrics and events.
struct HostPage: Page {
    static let path = "/hosts"
    static let title = "Hosts"
    let name: String
    var command: String { "trivet host shell \(name)" }

    func body(_ snapshot: Snapshot, _ now: Date) -> HTML {
        guard let host = snapshot.status.hosts.first(where: { $0.name == name }) else {
            return "<h1>Not found</h1><p>The estate has no host <b>\(name)</b>. <a href=\"/hosts\">All hosts</a></p>"
        }
        let isDrained = snapshot.nodes.contains { $0.name == name && $0.availability == .drain }
        let state =
            !host.answered
            ? PageText.bad(host.problem ?? "does not respond")
            : isDrained ? "<span class=\"off\">drained: accepts no tasks</span>" : PageText.good("online")
        let actions = ConsoleAction.allCases.filter { $0.isPossible(name, "", snapshot) }.map { $0.link(name) }
        let health = host.health.values.flatMap { $0.problems.map(PageText.bad) + $0.notes.map(PageText.warning) }
        let events = snapshot.events.filter { $0.host == name || $0.subject == name }.prefix(12).map(EventsPage.row)
        return """
            <div class="title"><div><h1>\(name)</h1><p>\(state)</p></div>\(host.answered ? TerminalsPage.button("host/\(name)", snapshot) : "")\(actions)</div>
            \(health.isEmpty ? "" : "<ul class=\"todo\">\(health.map { "<li>\($0)</li>" as HTML })</ul>" as HTML)
            \(HostCharts.section(name, snapshot, now))
            <div class="two"><section><h2>Containers</h2>\(containers(snapshot, now))</section>
            <aside><section><h2>Machine</h2>\(machine(host))</section>
            <section><h2>Events</h2><ol class="news">\(events)</ol></section></aside></div>
            """
    }

    private func containers(_ snapshot: Snapshot, _ now: Date) -> HTML {
        // Hide the stopped tasks of services, but show stopped standalone containers.
        let shown = snapshot.containers.filter { $0.host == name && ($0.state == .running || $0.service.isEmpty) }
        let rows = shown.map { container -> HTML in
            let service = container.stack.isEmpty ? container.service : "\(container.stack)_\(container.service)"
            let seconds = container.since.map { Int(now.timeIntervalSince($0)) }
            return """
                <tr><td><a href="/services/\(service.isEmpty ? container.id : service)">\(container.title)</a></td>\
                <td>\(container.health?.name ?? container.state.name)</td>\(Table.usage(of: [container], snapshot))<td class="num" data-n="\(seconds ?? 0)">\(seconds.map(PageText.age) ?? "")</td></tr>
                """
        }
        return """
            <table><thead><tr><th scope="col">Container</th><th scope="col">State</th>\(Table.usageHeads)<th scope="col" class="num">Age</th></tr></thead><tbody>\(rows)</tbody></table>
            """
    }

    private func machine(_ host: HostStatus) -> HTML {
        let waiting = host.updates.map { updates in
            updates.isComplete
                ? "all installed"
                : PageText.count(updates.packages.count, "package") + (updates.needsReboot ? ", and a reboot" : "")
        }
        let rows = [
            ("Address", host.address), ("Up", host.uptime.map(PageText.age)),
            ("Load", host.load.first.map { "\(Double(Int($0 * 10)) / 10)" }),
            ("Memory", host.memory.map { "\(ByteCount.text($0.used)) of \(ByteCount.text($0.total))" }),
            ("Disk", host.disk.map { "\(ByteCount.text($0.used)) of \(ByteCount.text($0.total))" }),
            ("Debian", host.release), ("Kernel", host.kernel), ("Docker", host.docker), ("Updates", waiting),
        ]
        return
            "\(rows.compactMap { name, value in value.map { "<div class=\"pair\"><span>\(name)</span><span>\($0)</span></div>" as HTML } })"
    }
}
