/// The console's pages in groups. A wide screen shows the groups in the bar, and a phone shows all pages in a menu.
struct Menu {
    /// Each group is named after its first page. Adding a page here also registers its route.
    static let groups: [[any Page]] = [
        [StatusPage(), AlertsPage(), EventsPage()], [StacksPage(), ServicesPage(), JobsPage(), UpdatesPage()],
        [RoutesPage()],
        [LogSearchPage(), MetricsPage()], [DataPage(), BackupsPage()], [HostsPage(), TerminalsPage()],
    ]

    private let groups: [[any Page.Type]]
    private let currentPath: String

    init(on path: String, for visitor: Visitor) {
        currentPath = path
        let offered: [[any Page.Type]] = Self.groups.map { group in
            group.map { type(of: $0) }.filter { visitor.rights == .all || $0 != TerminalsPage.self }
        }
        let allowed: [[any Page.Type]] = offered.map { group in group.filter { visitor.mayOpen($0.path) } }
        groups = allowed.filter { !$0.isEmpty }
    }

    /// The `popover` attribute makes the menu work without JavaScript.
    var html: HTML {
        let lists = groups.map { group -> HTML in
            "<div\(isCurrent(group) ? " class=\"current\"" : "" as HTML)>\(group.map(link))</div>"
        }
        return """
            <button class="button menu" popovertarget="menu">Menu</button>
            <nav id="menu" popover aria-label="Pages">\(lists)\
            <form action="/find" role="search"><input type="search" name="q" aria-label="Find" placeholder="Find …  /"></form></nav>
            """
    }

    /// The pages of the current group, if it has several.
    var tabs: HTML {
        guard let group = groups.first(where: isCurrent), group.count > 1 else { return "" }
        return "<div class=\"tabs\" role=\"navigation\" aria-label=\"Related pages\">\(group.map(link))</div>"
    }

    private func isCurrent(_ group: [any Page.Type]) -> Bool { group.contains { $0.path == currentPath } }

    private func link(to page: any Page.Type) -> HTML {
        let current: HTML = page.path == currentPath ? " aria-current=\"page\"" : ""
        return "<a href=\"\(page.path)\"\(current)>\(page.title)</a>"
    }
}
