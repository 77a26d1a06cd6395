import Escaping
import FoundationEssentials
import Planning
import Platform
import Systems

/// The page that lists open terminals, with a button to open one on each host.
struct TerminalsPage: Page {
    static let path = "/terminals"
    static let title = "Terminals"
    let command = "trivet exec SERVICE"

    func body(_ snapshot: Snapshot, _ now: Date) -> HTML {
        let open = snapshot.terminals.map { "<li><a href=\"/terminals/\($0.id)\">\($0.name)</a></li>" as HTML }
        let hosts = snapshot.status.hosts.filter(\.answered).map { Self.button("host/\($0.name)", snapshot, $0.name) }
        return """
            <h1>Terminals</h1>
            \(open.isEmpty ? "<p>No terminals are open. To open one in a container, go to its service's page.</p>" : "<ul class=\"todo\">\(open)</ul>" as HTML)
            <h2>On a host, as root</h2><div class="buttons">\(hosts)</div>
            """
    }

    /// - Parameter place: the terminal's target, such as `host/kestrel` or `container/site_web`.
    static func button(_ place: String, _ snapshot: Snapshot, _ title: String = "Terminal") -> HTML {
        snapshot.visitor.rights != .all
            ? ""
            : """
            <form method="post" action="/terminals"><input type="hidden" name="on" value="\(place)"><button class="button">\(title)</button></form>
            """
    }

    /// The name of a terminal and the arguments of the Trivet command that runs in it.
    struct Launch {
        var name: String
        var words: [String]
    }

    /// Returns the command that opens a shell in `place`, or nil if no such host, service or container exists.
    static func words(_ place: String, _ snapshot: Snapshot) -> Launch? {
        let parts = place.splitBytes(at: "/", maxSplits: 1)
        guard parts.count == 2 else { return nil }
        let name = parts[1]
        if parts[0] == "host", snapshot.status.hosts.contains(where: { $0.name == name }) {
            return Launch(name: name, words: ["host", "shell", name])
        }
        let container = snapshot.containers.first { $0.id == name }
        guard parts[0] == "container", container != nil || snapshot.status.services.contains(where: { $0.name == name })
        else { return nil }
        return Launch(name: container?.name ?? name, words: ["exec", name])
    }
}

/// The page of one terminal. The screen is ordinary HTML, so it supports selection, copying and screen readers.
struct TerminalPage: Page {
    static let path = "/terminals"
    static let title = "Terminals"
    let screen: Screen
    let command = "trivet exec SERVICE"

    func body(_ snapshot: Snapshot, _ now: Date) -> HTML {
        """
        <div class="title"><div><h1>\(screen.name)</h1>\
        <p>\(screen.hasEnded ? "<span class=\"off\">The program has ended.</span>" : "The terminal keeps running if you leave this page." as HTML)</p></div>\
        <form method="post"><button class="button">Close</button></form></div>
        <div class="log"><pre data-terminal role="application" tabindex="0" aria-label="Terminal">\(screen.html)</pre></div>
        """
    }
}
