import Engines
import Estate
import FoundationEssentials
import Platform
import Systems

/// The page that lists all services and standalone containers.
struct ServicesPage: Page {
    static let path = "/services"
    static let title = "Services"
    let command = "trivet ps"

    func body(_ snapshot: Snapshot, _ now: Date) -> HTML {
        let single = snapshot.containers.filter { $0.service.isEmpty }.sorted {
            ($0.host, $0.name) < ($1.host, $1.name)
        }
        let rows = single.map { container -> HTML in
            """
            <tr><td><a href="/services/\(container.id)">\(container.name)</a></td><td>\(container.host)</td>\
            <td>\(container.state.name)</td>\(Table.usage(of: [container], snapshot))<td class="wide soft">\(container.image)</td></tr>
            """
        }
        let others: HTML = """
            <h2>Standalone containers</h2>
            <table><thead><tr><th>Container</th><th>Host</th><th>State</th>\(Table.usageHeads)<th class="wide">Image</th></tr></thead>
            <tbody>\(rows)</tbody></table>
            """
        return "<h1>Services</h1>\(Self.table(snapshot))\(single.isEmpty ? "" : others)"
    }

    /// Renders the table of services, with a dot for each host on which a service runs.
    ///
    /// - Parameter limit: the maximum number of services. Those with missing tasks take priority. A limited table
    ///   is a summary, which has no room for the CPU and memory columns.
    static func table(_ snapshot: Snapshot, atMost limit: Int = .max) -> HTML {
        let hosts = snapshot.status.hosts.map(\.name)
        var services = snapshot.status.services
        if services.isEmpty {
            return snapshot.status.hosts.allSatisfy { $0.docker != nil }
                ? "<p>Nothing runs yet. Add a Compose file under <code>stacks:</code> in the estate file, then run <code>trivet apply</code>.</p>"
                : "<p>Service information is unavailable right now.</p>"
        }
        if services.count > limit {
            services = Array((services.filter(\.lacksTasks) + services.filter { !$0.lacksTasks }).prefix(limit))
        }
        let running = Dictionary(grouping: snapshot.containers.filter { $0.state == .running }) {
            [$0.stack, $0.service]
        }
        let hasUsage = limit == .max
        let usageHeads: HTML = hasUsage ? Table.usageHeads : ""
        var columns: Int = hosts.count + (hasUsage ? 5 : 3)
        if snapshot.day != nil { columns += 1 }
        let stacks = Dictionary(grouping: services, by: \.stack).sorted { $0.key < $1.key }
        let rows = stacks.map { stack, services -> HTML in
            let own = services.map { row($0, hosts, running[[stack, $0.service]] ?? [], snapshot, hasUsage: hasUsage) }
            let name = stack.isEmpty ? "without a stack" : stack
            return
                "<tr class=\"stack\"><td colspan=\"\(columns)\">\(name)</td></tr>\(own)"
        }
        let hasDay = snapshot.day != nil
        let heads = hosts.map { "<th class=\"at\" scope=\"col\">\($0)</th>" as HTML }
        let note = snapshot.servicesAt.map { then in
            "<p class=\"warn\">Too few hosts respond to list the services. This was their state \(PageText.age(Int(snapshot.at.timeIntervalSince(then)))) ago:</p>"
                as HTML
        }
        return """
            \(note)<table><thead><tr><th scope="col">Service</th><th scope="col">Running</th>\(usageHeads)\(heads)\(hasDay ? "<th scope=\"col\" class=\"wide\">Last day</th>" : "" as HTML)<th scope="col" class="wide">Image</th></tr></thead>
            <tbody>\(rows)</tbody></table>
            """
    }

    private static func row(
        _ service: ServiceStatus,
        _ hosts: [String],
        _ running: [ContainerStatus],
        _ snapshot: Snapshot,
        hasUsage: Bool
    ) -> HTML {
        let usage: HTML = hasUsage ? Table.usage(of: running, snapshot) : ""
        let dots = hosts.map { host -> HTML in
            let count = running.count { $0.host == host }
            let dot: HTML = count == 0 ? "" : "<span title=\"\(PageText.count(count, "task")) on \(host)\">●</span>"
            return "<td class=\"at\">\(dot)</td>"
        }
        let day = snapshot.day.map {
            "<td class=\"wide\">\($0.services[service.name].map { Plot.bars($0.ran) })</td>" as HTML
        }
        return """
            <tr><td><a href="/services/\(service.name)">\(service.service)</a></td><td>\(PageText.runs(service))</td>\(usage)\(dots)\(day)\
            <td class="wide soft">\(service.image)\(service.images?.words.map { " \(PageText.warning($0))" as HTML })</td></tr>
            """
    }
}

extension ContainerStatus {
    /// The container's name without its task ID, such as `site_web.1` for `site_web.1.iz6a9yq1d4ejbl2hcz0ufpcw8`.
    var title: String {
        let parts = name.split(separator: ".")
        return parts.count > 2 && parts.last?.count == 25 ? parts.dropLast().joined(separator: ".") : name
    }
}

extension ServiceStatus {
    fileprivate var lacksTasks: Bool { running < desired }
}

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
                <tr><td>\(container.title)</td><td>\(container.host)</td>\
                <td>\(container.health == .unhealthy ? PageText.bad(state) : PageText.good(state))</td>\
                \(Table.usage(of: [container], snapshot))</tr>
                """
        }
        return """
            <div class="title"><div><h1>\(title)</h1><p>\(service.map { sentence($0, containers) })</p>\(news(service?.images))</div>\(buttons(snapshot, isRunning: containers.contains { $0.state == .running }))</div>
            <div class="two"><section>
            <h2>Containers</h2>
            <table><thead><tr><th scope="col">Container</th><th scope="col">Host</th><th scope="col">State</th>\(Table.usageHeads)</tr></thead><tbody>\(rows)</tbody></table>
            \(log.html)
            </section><aside>
            <section><h2>Image</h2><code>\(image)</code></section>
            \(plots(snapshot.day, title, now))
            \(routes.isEmpty ? "" : "<section><h2>Routes</h2><table><tbody>\(routes)</tbody></table></section>" as HTML)
            \(events.isEmpty ? "" : "<section><h2>Events</h2><ol class=\"news\">\(events)</ol></section>" as HTML)
            </aside></div>
            \(settings)
            """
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

    private func sentence(_ service: ServiceStatus, _ containers: [ContainerStatus]) -> HTML {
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
        return service.running >= service.desired ? PageText.good(text) : PageText.bad(text)
    }
}
