import Engines
import Estate
import FoundationEssentials
import Platform
import Systems

/// The page of one service or standalone container, with its live log.
struct ServicePage: Page {
    static let path = "/services"
    static let title = "Services"
    /// The Swarm service name, or a container ID.
    let name: String
    var command: String { "trivet logs -f \(name)" }
    var needs: ConsoleDetails.Selection? { ConsoleDetails.Selection([.jobs, .updates], service: name) }

    func isThere(_ snapshot: Snapshot) -> Bool {
        snapshot.status.services.contains { $0.name == name } || snapshot.containers.contains { $0.id == name }
    }

    func body(_ snapshot: Snapshot, _ now: Date) -> HTML {
        let service = snapshot.status.services.first { $0.name == name }
        let containers = service.map { snapshot.containers(of: $0) } ?? snapshot.containers.filter { $0.id == name }
        let title = service?.name ?? containers.first?.name ?? name
        let image: String = service?.image ?? containers.first?.image ?? ""
        let log = LogPanel(name: name, containers: snapshot.containers.filter { $0.owner == name })
        let settings: HTML = service == nil ? "" : ServiceSettings(name: name, snapshot: snapshot).html
        let events = snapshot.events.filter { $0.subject == name }.prefix(8).map(EventsPage.row)
        let routes = snapshot.status.routes.filter { $0.service == name }.map { RoutesPage.row($0, snapshot) }
        let rows = containers.sorted { ($0.host, $0.name) < ($1.host, $1.name) }.map { container -> HTML in
            let since = container.since.map { ", \(PageText.age(Int(now.timeIntervalSince($0))))" } ?? ""
            let state = "\(container.health?.name ?? container.state.name)\(since)"
            return """
                <tr><td>\(PageText.name(container.title))</td><td>\(container.host)</td>\
                <td>\(container.health == .unhealthy ? PageText.bad(state) : PageText.good(state))</td>\
                \(Table.usage(of: [container], snapshot))</tr>
                """
        }
        return """
            <div class="title"><div>\(PageText.heading(title))<p>\(service.map { sentence($0, containers, snapshot) })</p>\(news(service?.images))</div>\(buttons(snapshot, isRunning: containers.contains { $0.state == .running }))</div>
            <div class="two"><section>
            <h2>Containers</h2>
            <table><thead><tr><th scope="col">Container</th><th scope="col">Host</th><th scope="col">State</th>\(Table.usageHeads)</tr></thead><tbody>\(rows)</tbody></table>
            \(log.html)
            </section><aside>
            \(stack(of: service))<section><h2>Image</h2><code>\(image)</code></section>
            \(plots(snapshot.day, title, now))
            \(routes.isEmpty ? "" : "<section><h2>Routes</h2><table><tbody>\(routes)</tbody></table></section>" as HTML)
            \(events.isEmpty ? "" : "<section><h2>Events</h2><ol class=\"news\">\(events)</ol></section>" as HTML)
            </aside></div>
            \(settings)
            """
    }

    private func stack(of service: ServiceStatus?) -> HTML {
        guard let service, !service.stack.isEmpty else { return "" }
        return "<section><h2>Stack</h2>\(StacksPage.link(service.stack))</section>"
    }

    private func news(_ images: ServiceStatus.Images?) -> HTML {
        guard let images, let new = images.new else { return "" }
        let link = UpdatesPage.changes(images.link)
        return
            "<p>\(PageText.warning(images.refusal.map { "The image \(new) was refused: \($0)." } ?? "New image: \(new)."))\(link)</p>"
    }

    private func plots(_ day: DailyMetrics?, _ service: String, _ now: Date) -> HTML {
        guard let day, let own = day.services[service] else { return "" }
        let lines = [
            Plot.Line(title: "Processor", values: own.processor, text: Plot.percent),
            Plot.Line(title: "Memory", values: own.memory) { ByteCount.text(Int(clamping: $0)) },
        ]
        return Plot.section(lines, step: DailyMetrics.step, until: day.end, now)
    }

    private func buttons(_ snapshot: Snapshot, isRunning: Bool) -> [HTML] {
        (isRunning ? [TerminalsPage.button("container/\(name)", snapshot)] : [])
            + ConsoleAction.allCases.filter { $0.isPossible(name, "", snapshot) }.map { $0.link(name) }
    }

    private func sentence(_ service: ServiceStatus, _ containers: [ContainerStatus], _ snapshot: Snapshot) -> HTML {
        if let hold = service.hold {
            return "<span class=\"off\">Stopped for \(hold.reason). <code>\(hold.command)</code> finishes it</span>"
        }
        if service.paused != nil {
            return "<span class=\"off\">Paused. <code>trivet service resume \(service.name)</code> starts it</span>"
        }
        let hosts = Set(containers.map(\.host)).sorted()
        let place = hosts.isEmpty ? "" : ", on \(PageText.list(hosts))"
        let problem = service.problem.map { ". \($0)" } ?? ""
        let text = "Runs \(service.running) of \(service.desired)\(place)\(problem)"
        let unconfirmed = snapshot.unconfirmedTasks(of: service)
        guard unconfirmed == 0 else {
            let rest = "\(PageText.count(unconfirmed, "more task")) may be on a host that does not respond"
            return PageText.warning("Runs \(containers.count) of \(service.desired)\(place). \(rest)")
        }
        return service.running >= service.desired ? PageText.good(text) : PageText.bad(text)
    }
}
