import Escaping
import Estate
import FoundationEssentials
import Platform
import Systems

/// The page that lists image updates and why they are waiting.
struct UpdatesPage: Page {
    static let path = "/updates"
    static let title = "Updates"
    let command = "trivet update"
    var needs: ConsoleDetails.Selection? { ConsoleDetails.Selection([.updates]) }

    func body(_ snapshot: Snapshot, _ now: Date) -> HTML {
        guard let updates = snapshot.details.updates else { return "<h1>Updates</h1>\(PageText.unavailable("Update"))" }
        guard !updates.isEmpty else { return "<h1>Updates</h1>\(Self.disabled)" }
        let pending = updates.filter { $0.state != .current }
        let current = updates.filter { $0.state == .current }
        let rows = (pending + current).map { update -> HTML in
            let services: [HTML] = update.services.map { "<div>\(PageText.service($0))</div>" }
            let buttons = ConsoleAction.links([.update, .skip, .back], update.services.first ?? "", snapshot)
            return """
                <tr><td>\(services)</td><td>\(update.policy.rawValue)</td><td>\(Self.state(update))</td><td>\(buttons)</td></tr>
                """
        }
        return "<h1>Updates</h1>\(Table.render(["Service", "Policy", "State", "Actions"], rows))"
    }

    static let disabled: HTML = """
        <p>There is no image to update. Services with <code>update: off</code> or a digest in their <code>image</code> are left out.</p>
        """

    /// Describes the new image, its warning, the reason why it waits, and the result of the last update.
    static func state(_ update: UpdateStatus) -> [HTML] {
        var lines: [HTML] = []
        if let versions = update.higherVersions {
            lines.append(
                PageText.warning("The registry has \(versions). To upgrade, change `image` in the Compose file.")
            )
        } else if update.state == .current {
            lines.append(PageText.good("up to date"))
        }
        if let new = update.new {
            lines.append("New image: \(new.change).\(changes(new.link))")
            if let rehearsal = new.rehearsal { lines.append("Rehearsal: \(rehearsal).") }
            if let caution = new.caution { lines.append(PageText.warning("This update is risky: \(caution).")) }
        }
        if update.state == .refused {
            lines.append(PageText.bad(update.reason ?? "refused"))
        } else if let reason = update.reason, reason != update.new?.caution {
            lines.append("\(update.state.rawValue): \(reason)")
        } else if update.state == .updating {
            lines.append("updating")
        }
        if let last = update.last, let outcome = last.outcome {
            lines.append("<span class=\"soft\">Last update, \(PageText.time(last.began)): \(outcome)</span>")
        }
        return lines.map { "<p>\($0)</p>" }
    }

    static func changes(_ link: String?) -> HTML {
        guard let link, link.hasBytePrefix("https://") else { return "" }
        return " <a class=\"do\" href=\"\(link)\" rel=\"noreferrer\">What changed</a>"
    }
}
