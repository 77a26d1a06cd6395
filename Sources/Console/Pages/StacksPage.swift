import Escaping
import Estate
import FoundationEssentials
import Platform
import Systems

/// The page that lists all stacks, with the resources that each one uses.
struct StacksPage: Page {
    static let path = "/stacks"
    static let title = "Stacks"
    let command = "trivet status STACK"
    var needs: ConsoleDetails.Selection? { ConsoleDetails.Selection([.stacks, .databases]) }

    func body(_ snapshot: Snapshot, _ now: Date) -> HTML {
        "<h1>Stacks</h1><section>\(Self.table(snapshot, isBrief: false))</section>\(Self.room(snapshot.status.spareMemory))"
    }

    /// Renders the table of stacks. Those with problems come first.
    ///
    /// - Parameter isBrief: whether to leave out the disk usage, so that the page need not wait for a report.
    static func table(_ snapshot: Snapshot, isBrief: Bool) -> HTML {
        guard !snapshot.status.services.isEmpty else { return ServicesPage.absence(snapshot) }
        let sources: StackSources = snapshot.stackSources
        let stacks: [StackSummary] = sources.names.compactMap { sources.summary(of: $0) }
        guard !stacks.isEmpty else { return "<p>No service belongs to a stack.</p>" }
        let ordered: [StackSummary] = stacks.filter { !$0.problems.isEmpty } + stacks.filter(\.problems.isEmpty)
        let rows: [HTML] = ordered.map { row($0, snapshot, isBrief: isBrief) }
        let look: HTML = isBrief ? " class=\"services\"" : ""
        let disk: HTML = isBrief ? "" : "<th scope=\"col\" class=\"num\">Disk</th>"
        return """
            \(ServicesPage.ageNote(snapshot))<table\(look)><thead><tr><th scope="col">Stack</th><th scope="col">State</th>\
            <th scope="col" class="wide">Site</th>\(Table.usageHeads)\(disk)</tr></thead><tbody>\(rows)</tbody></table>
            """
    }

    static func link(_ stack: String) -> HTML { "<a href=\"/stacks/\(Escape.url(stack))\">\(stack)</a>" }

    /// Renders the first problem of a stack, or its state if it has none.
    static func state(_ stack: StackSummary) -> HTML {
        if let first = stack.problems.first {
            let more: Int = stack.problems.count - 1
            return PageText.bad(more > 0 ? "\(first), and \(PageText.count(more, "other problem"))" : first)
        }
        guard stack.isStopped else { return PageText.good(stack.state) }
        return "<span class=\"off\">\(stack.state)</span>"
    }

    /// Says how much memory the estate has left.
    static func room(_ spare: SpareMemory?) -> HTML {
        guard let spare else { return "" }
        let text: HTML = spare.isShort ? PageText.warning(spare.sentence) : "\(spare.sentence)"
        return "<p class=\"room\">\(text)</p>"
    }

    private static func row(_ stack: StackSummary, _ snapshot: Snapshot, isBrief: Bool) -> HTML {
        let sites: [String] = stack.routes.filter { $0.relayedPort == nil }.map(\.host)
        let site: HTML? = sites.first.map { RoutesPage.link($0, snapshot) }
        let more: HTML = sites.count > 1 ? " <span class=\"soft\">+\(sites.count - 1)</span>" : ""
        let usage: HTML = Table.usage(processor: stack.usage.processor, memory: stack.usage.memory)
        let disk: HTML = isBrief ? "" : Table.size(stack.usage.disk)
        return """
            <tr><td><b>\(link(stack.name))</b></td><td>\(state(stack))</td><td class="wide">\(site)\(more)</td>\(usage)\(disk)</tr>
            """
    }
}
