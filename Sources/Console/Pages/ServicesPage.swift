import Engines
import Escaping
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
        return "<h1>Services</h1>\(Self.table(snapshot.status.services, snapshot))\(single.isEmpty ? "" : others)"
    }

    /// Renders the table of services, with a dot for each host on which a service runs.
    static func table(_ services: [ServiceStatus], _ snapshot: Snapshot) -> HTML {
        guard !services.isEmpty else { return absence(snapshot) }
        let hosts = snapshot.status.hosts.map(\.name)
        let rows = services.sorted { ($0.stack, $0.service) < ($1.stack, $1.service) }.map { row($0, snapshot) }
        let hasDay = snapshot.day != nil
        let silent = snapshot.silentHosts
        let heads = hosts.map { host -> HTML in
            let name: HTML =
                silent.contains(host) ? "<span class=\"bad\" title=\"does not respond\">\(host)</span>" : "\(host)"
            return "<th class=\"at\" scope=\"col\">\(name)</th>"
        }
        return """
            \(ageNote(snapshot))<table class="services"><thead><tr><th scope="col">Service</th><th scope="col">Running</th>\(Table.usageHeads)\(heads)\(hasDay ? "<th scope=\"col\" class=\"wide\">Last day</th>" : "" as HTML)<th scope="col" class="wide">Image</th></tr></thead>
            <tbody>\(rows)</tbody></table>
            """
    }

    /// Explains why the snapshot has no services.
    static func absence(_ snapshot: Snapshot) -> HTML {
        snapshot.status.hosts.allSatisfy { $0.docker != nil }
            ? "<p>Nothing runs yet. Add a Compose file under <code>stacks:</code> in the estate file, then run <code>trivet apply</code>.</p>"
            : "<p>Service information is unavailable right now.</p>"
    }

    /// Says how old the list of services is, if it comes from an earlier snapshot.
    static func ageNote(_ snapshot: Snapshot) -> HTML {
        guard let then = snapshot.servicesAt else { return "" }
        let age: String = PageText.ago(then, snapshot.at)
        return "<p class=\"warn\">Too few hosts respond to list the services. This was their state \(age):</p>"
    }

    private static func row(_ service: ServiceStatus, _ snapshot: Snapshot) -> HTML {
        let running = snapshot.containers(of: service)
        let unconfirmed = snapshot.unconfirmedTasks(of: service)
        let usage: HTML = Table.usage(of: running, snapshot)
        let places = snapshot.status.hosts.map(\.name).map { host -> HTML in
            let isUnknown = unconfirmed > 0 && snapshot.silentHosts.contains(host)
            return "<td class=\"at\">\(isUnknown ? "?" : dots(running.count { $0.host == host }, on: host))</td>"
        }
        let day = snapshot.day.map {
            "<td class=\"wide\">\($0.services[service.name].map { Plot.bars($0.ran) })</td>" as HTML
        }
        let stack: HTML = service.stack.isEmpty ? "" : "<b>\(service.stack)</b>_"
        let image = service.image.splitBytes(at: "/").last ?? ""
        return """
            <tr><td><a href="/services/\(service.name)">\(stack)<span>\(service.service)</span></a></td>\
            <td>\(PageText.runs(service, unconfirmed: unconfirmed))</td>\(usage)\(places)\(day)\
            <td class="wide soft" title="\(service.image)">\(PageText.name(image))\(service.images?.words.map { " \(PageText.warning($0))" as HTML })</td></tr>
            """
    }

    private static func dots(_ count: Int, on host: String) -> HTML {
        guard count > 0 else { return "" }
        let dots = count > 3 ? "● \(count)" : String(repeating: "●", count: count)
        return "<span title=\"\(PageText.count(count, "task")) on \(host)\">\(dots)</span>"
    }
}

extension ContainerStatus {
    /// The container's name without its task ID, such as `site_web.1` for `site_web.1.iz6a9yq1d4ejbl2hcz0ufpcw8`.
    var title: String {
        let parts = name.split(separator: ".")
        return parts.count > 2 && parts.last?.count == 25 ? parts.dropLast().joined(separator: ".") : name
    }
}
