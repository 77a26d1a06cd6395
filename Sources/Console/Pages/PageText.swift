import Escaping
import Estate
import FoundationEssentials
import Planning
import Systems

/// Formats durations, amounts and states for the console's pages.
enum PageText {
    static func age(_ seconds: Int) -> String {
        switch max(0, seconds) {
        case ..<60: count(max(0, seconds), "second")
        case ..<3600: count(seconds / 60, "minute")
        case ..<172_800: count(seconds / 3600, "hour")
        default: count(seconds / 86400, "day")
        }
    }

    static func ago(_ date: Date, _ now: Date) -> String { "\(age(Int(now.timeIntervalSince(date)))) ago" }

    /// Renders the options of a menu of periods, such as `6h`.
    static func options(_ periods: [String], chosen: String) -> [HTML] {
        periods.map { HTML.option($0, label: age(Periods.seconds($0) ?? 0), chosen: chosen) }
    }

    /// Renders a time in UTC. The browser's script converts it to the user's time zone.
    static func time(_ date: Date) -> HTML {
        // The date and time are cut out of a string such as `2026-12-23T05:31:07Z`.
        let text = date.ISO8601Format()
        return
            "<time datetime=\"\(text)\">\(String(text.prefix(10))) \(String(text.dropFirst(11).prefix(5))) UTC</time>"
    }

    /// Renders a message that was written for the terminal, in which backticks enclose code.
    static func withCode(_ text: String) -> [HTML] {
        text.splitBytes(at: "`", keepingEmpty: true).enumerated().map { index, piece -> HTML in
            index.isMultiple(of: 2) ? "\(piece)" : "<code>\(piece)</code>"
        }
    }

    static func service(_ name: String) -> HTML { "<a href=\"/services/\(Escape.url(name))\">\(name)</a>" }

    /// Renders a name in a table, where it stays on one line.
    static func name(_ text: String) -> HTML { "<span class=\"name\">\(text)</span>" }

    /// Renders a name as a page's heading. A long one is set smaller, so that it fits on a phone.
    static func heading(_ text: String) -> HTML {
        let look: HTML = text.count > 18 ? " class=\"long\"" : ""
        return "<h1\(look)>\(text)</h1>"
    }

    static func unavailable(_ topic: String) -> HTML {
        "<p>\(topic) information is unavailable right now, because no host sent it in time. The page keeps trying.</p>"
    }

    static func gibibytes(_ bytes: Int) -> String { "\(Double(bytes / 107_374_182) / 10)" }

    static func count(_ count: Int, _ thing: String) -> String { "\(count) \(thing)\(count == 1 ? "" : "s")" }

    /// Capitalises the text and adds a full stop.
    static func sentence(_ text: String) -> String { text.prefix(1).uppercased() + text.dropFirst() + "." }

    /// Joins items as in `a, b and c`.
    static func list(_ items: [String]) -> String {
        guard let last = items.last, items.count > 1 else { return items.first ?? "" }
        return "\(items.dropLast().joined(separator: ", ")) and \(last)"
    }

    static func good(_ text: String) -> HTML { "<span class=\"good\">\(text)</span>" }
    static func warning(_ text: String) -> HTML { "<span class=\"warn\">\(withCode(text))</span>" }
    static func bad(_ text: String) -> HTML { "<span class=\"bad\">\(withCode(text))</span>" }

    /// Renders a suggested command. It becomes a link if a console page shows the same information.
    static func command(_ text: String) -> HTML {
        guard !text.isEmpty else { return "" }
        let words = text.split(separator: " ").map(String.init)
        let page =
            words.count > 2 && words[1] == "logs"
            ? "/services/\(Escape.url(words[2]))"
            : Frame.pages.first { $0.command == text }.map { type(of: $0).path }
        return page.map { "<a href=\"\($0)\"><code>\(text)</code></a>" } ?? "<code>\(text)</code>"
    }

    static func runs(_ service: ServiceStatus, unconfirmed: Int) -> HTML {
        let text = "\(service.running) of \(service.desired)"
        if service.paused != nil { return "<span class=\"off\">paused</span>" }
        if service.desired == 0 { return "<span class=\"off\">\(service.outcome ?? "scaled to 0")</span>" }
        if unconfirmed > 0 {
            return warning("\(min(service.running, service.desired) - unconfirmed) of \(service.desired) confirmed")
        }
        if service.running >= service.desired { return good(text) }
        return service.isUpdating ? warning("\(text), updating") : bad(text)
    }
}
