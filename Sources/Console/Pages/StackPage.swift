import Estate
import FoundationEssentials
import Planning
import Platform
import Systems

/// The page of one stack, with its services, routes, data, jobs, backups, releases and usage.
struct StackPage: Page {
    static let path = "/stacks"
    static let title = "Stacks"
    let name: String
    var command: String { "trivet status \(name)" }
    var needs: ConsoleDetails.Selection? { ConsoleDetails.Selection([.stacks, .jobs, .databases]) }

    func body(_ snapshot: Snapshot, _ now: Date) -> HTML {
        guard let stack = snapshot.stackSources.summary(of: name) else {
            if snapshot.status.services.isEmpty { return "\(PageText.heading(name))\(ServicesPage.absence(snapshot))" }
            return "<h1>Not found</h1><p>There is no stack <b>\(name)</b>. <a href=\"/stacks\">All stacks</a></p>"
        }
        let state: HTML = stack.problems.first.map { PageText.bad($0) } ?? StacksPage.state(stack)
        let others: [HTML] = stack.problems.dropFirst().map { "<p>\(PageText.bad($0))</p>" as HTML }
        let action = ConsoleAction.rollback
        let button: HTML = action.isPossible(name, "", snapshot) ? action.link(name) : ""
        return """
            <div class="title"><div>\(PageText.heading(name))<p>\(state)</p>\(others)</div>\(button)</div>
            \(usage(stack))
            <h2>Services</h2>\(ServicesPage.table(stack.services, snapshot))
            \(routes(stack, snapshot))\(volumes(stack))\(databases(stack))\(jobs(stack, snapshot))\
            \(backups(stack, snapshot, now))\(releases(stack))
            """
    }

    private func usage(_ stack: StackSummary) -> HTML {
        let figures: [(String, String?)] = [
            ("Memory", stack.usage.memory.map { ByteCount.text($0) }),
            ("CPU", stack.usage.processor.map { Plot.percent($0) }),
            ("Disk", stack.usage.disk.map { ByteCount.text($0) }),
        ]
        let items: [HTML] = figures.map { (figure: (String, String?)) -> HTML in
            let value: String = figure.1 ?? "–"
            return "<div><dt>\(figure.0)</dt><dd>\(value)</dd></div>"
        }
        return "<dl class=\"figures\">\(items)</dl>\(StacksPage.room(stack.spareMemory))"
    }

    private func routes(_ stack: StackSummary, _ snapshot: Snapshot) -> HTML {
        let rows: [HTML] = stack.routes.map { RoutesPage.row($0, snapshot, "<td>\(PageText.service($0.service))</td>") }
        return section("Route", ["Site", "Service", "Healthy tasks"], rows)
    }

    private func volumes(_ stack: StackSummary) -> HTML {
        let rows: [HTML]? = stack.volumes?.map { (volume: VolumeStatus) -> HTML in
            let place: String = volume.holders.isEmpty ? volume.host ?? "" : PageText.list(volume.holders)
            return "<tr><td>\(PageText.name(volume.name))</td><td>\(place)</td>\(size(volume.size))</tr>"
        }
        return section("Volume", ["Volume", "Used on", "Size"], rows)
    }

    private func databases(_ stack: StackSummary) -> HTML {
        let rows: [HTML]? = stack.databases?.map { (database: StackSummary.Database) -> HTML in
            "<tr><td>\(PageText.name(database.name))</td><td>\(database.engine)</td>\(size(database.size))</tr>"
        }
        return section("Database", ["Database", "Engine", "Size"], rows)
    }

    private func jobs(_ stack: StackSummary, _ snapshot: Snapshot) -> HTML {
        guard let all = stack.jobs else { return section("Job", [], nil) }
        guard !all.isEmpty else { return "" }
        return "<h2>Jobs</h2>\(JobsPage.table(all, snapshot))"
    }

    private func backups(_ stack: StackSummary, _ snapshot: Snapshot, _ now: Date) -> HTML {
        guard snapshot.visitor.stacks == nil else { return "" }
        let rows: [HTML]? = stack.backups?.map { (backup: StackSummary.Backup) -> HTML in
            let age: String = backup.saved.map { PageText.ago($0, now) } ?? "never"
            var last: HTML = backup.saved == nil ? PageText.warning(age) : PageText.good(age)
            if let problem = backup.problem { last = PageText.bad("\(age); \(problem)") }
            if !backup.isScheduled { last = PageText.warning("\(age); no backup is scheduled") }
            let tested: HTML? = backup.tested.map { PageText.good(PageText.ago($0, now)) }
            let buttons: [HTML] = BackupsPage.buttons(backup.item, snapshot)
            return """
                <tr><td>\(PageText.name(backup.item.rawValue))</td><td>\(last)</td><td>\(tested)</td><td>\(buttons)</td></tr>
                """
        }
        return section("Backup", ["Item", "Last backup", "Last restore test", "Actions"], rows)
    }

    private func releases(_ stack: StackSummary) -> HTML {
        let rows: [HTML]? = stack.releases?.map { (release: ReleaseSummary) -> HTML in
            let before: String = release.origin.kind == .found ? "before " : ""
            return """
                <tr><td>\(release.number)</td><td>\(before)\(PageText.time(release.time))</td><td>\(release.author)</td>\
                <td>\(release.change)</td><td>\(Self.result(release))</td></tr>
                """
        }
        return section("Release", ["Release", "When", "By", "Change", "Result"], rows)
    }

    /// Only the release that runs or is under way gets a colour, so that an old failure does not look like a current one.
    private static func result(_ release: ReleaseSummary) -> HTML {
        if release.result == nil { return PageText.warning(release.outcome) }
        guard release.isLive else { return "<span class=\"soft\">\(release.outcome)</span>" }
        let works: Bool = release.result == .live && release.reason == nil
        return works ? PageText.good(release.outcome) : PageText.bad(release.outcome)
    }

    private func size(_ bytes: Int?) -> HTML {
        let text: String = bytes.map { ByteCount.text($0) } ?? "not measured"
        return "<td data-n=\"\(bytes ?? 0)\">\(text)</td>"
    }

    /// Renders nothing for an empty list, and a notice for one that no agent has reported.
    private func section(_ topic: String, _ columns: [String], _ rows: [HTML]?) -> HTML {
        guard let rows else { return "<h2>\(topic)s</h2>\(PageText.unavailable(topic))" }
        guard !rows.isEmpty else { return "" }
        return "<h2>\(topic)s</h2>\(Table.render(columns, rows))"
    }
}
