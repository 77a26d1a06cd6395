import FoundationEssentials
import Planning
import Platform
import Systems

/// The search results: the stacks, services, hosts, pages and other things whose names match the query.
struct FindPage: Page {
    static let path = "/find"
    static let title = "Find"
    let query: String
    let command = "trivet --help"

    private struct Hit {
        var name: String
        var kind: String
        var link: String
    }

    func body(_ snapshot: Snapshot, _ now: Date) -> HTML {
        let words = query.lowercased().split(separator: " ")
        let hits =
            words.isEmpty
            ? [] : Self.all(snapshot).filter { hit in words.allSatisfy { hit.name.lowercased().contains($0) } }
        let rows = hits.prefix(100).enumerated().map { index, hit -> HTML in
            let link: HTML = "<a href=\"\(hit.link)\"\(index == 0 ? " autofocus" : "" as HTML)>\(hit.name)</a>"
            return
                "<tr><td>\(hit.kind == "route" ? RoutesPage.link(hit.name, snapshot) : link)</td><td class=\"soft\">\(hit.kind)</td></tr>"
        }
        return """
            <h1>\(words.isEmpty ? "Keyboard shortcuts" : "Find")</h1>
            \(words.isEmpty ? Self.keys : hits.isEmpty ? "<p>Nothing here has <b>\(query)</b> in its name.</p>" : "<table><tbody>\(rows)</tbody></table>")
            """
    }

    private static func all(_ snapshot: Snapshot) -> [Hit] {
        let pages = Frame.pages.map { type(of: $0) }.map { Hit(name: $0.title, kind: "page", link: $0.path) }
        let services = snapshot.status.services.map(\.name)
        let actions = services.flatMap { service in
            ConsoleAction.allCases.filter { $0.isPossible(service, "", snapshot) }.map { action in
                Hit(name: "\(action.title) \(service)", kind: "action", link: action.address(service))
            }
        }
        let hosts: [Hit] = snapshot.status.hosts.map { Hit(name: $0.name, kind: "host", link: "/hosts/\($0.name)") }
        let places: [Hit] = (hosts + pages).filter { snapshot.visitor.mayOpen($0.link) }
        let stacks: [Hit] = snapshot.stackSources.names.map { Hit(name: $0, kind: "stack", link: "/stacks/\($0)") }
        return stacks + services.map { Hit(name: $0, kind: "service", link: "/services/\($0)") }
            + places
            + snapshot.containers.filter { $0.service.isEmpty }.map {
                Hit(name: $0.name, kind: "container on \($0.host)", link: "/services/\($0.id)")
            }
            + (snapshot.volumes?.volumes ?? []).map { Hit(name: $0.name, kind: "volume", link: DataPage.path) }
            + snapshot.status.allRouteNames.map { Hit(name: $0, kind: "route", link: RoutesPage.path) } + actions
    }

    private static let keys: HTML = """
        <table><tbody>
        <tr><td><kbd>/</kbd></td><td>Search for a name or an action. Tables are filtered as you type.</td></tr>
        <tr><td><kbd>1</kbd> … <kbd>6</kbd></td><td>Open a group of pages from the bar.</td></tr>
        <tr><td><kbd>j</kbd> <kbd>k</kbd></td><td>Select the next or previous link. <kbd>Enter</kbd> opens it.</td></tr>
        <tr><td><kbd>l</kbd> <kbd>t</kbd></td><td>Go to the service's log, or open a terminal.</td></tr>
        <tr><td><kbd>?</kbd></td><td>Show this list.</td></tr>
        </tbody></table>
        <p>Click a column header to sort the table.</p>
        """
}
