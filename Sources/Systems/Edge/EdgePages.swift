import Escaping
import Planning

/// Renders the error and maintenance pages. The agent writes them to files, so that they change without a Caddy reload.
package enum EdgePages {
    package static let directory = "/var/lib/trivet-pages"
    /// The request header with which the hosts' own checks pass a maintenance page.
    package static let probeHeader = "Trivet-Probe"
    /// The status codes that have an error page.
    package static var statuses: [Int] { errors.map(\.status) }

    /// The name of an error page, without its extension `.html` or `.txt`.
    package static func errorFile(status: Int) -> String { "error-\(status)" }

    /// The name of a route's maintenance page, without its extension. The route is closed while the HTML file exists.
    package static func maintenanceFile(route: String) -> String { "maintenance-\(Digest.sha256(route).prefix(32))" }

    /// Returns the content of every file in ``directory``, by name.
    ///
    /// - Parameter maintenance: the notice of each closed route.
    package static func files(maintenance: [String: MaintenanceNotice], template: String?) -> [String: String] {
        var pages: [String: Page] = [:]
        for page in errors { pages[errorFile(status: page.status)] = page }
        for (route, notice) in maintenance {
            let page = Page(status: 503, title: "Down for maintenance", message: notice.message)
            pages[maintenanceFile(route: route)] = page
        }
        var files: [String: String] = [:]
        for (name, page) in pages {
            files["\(name).html"] = page.html(in: template ?? defaultTemplate)
            files["\(name).txt"] = "\(page.title). \(page.message)\n"
        }
        return files
    }

    private struct Page {
        var status: Int
        var title: String
        var message: String

        /// Fills in the message last, so that placeholders within it stay text.
        func html(in template: String) -> String {
            template.replacingBytes("{{status}}", with: String(status))
                .replacingBytes("{{title}}", with: title)
                .replacingBytes("{{message}}", with: Escape.html(message))
        }
    }

    private static let errors: [Page] = [
        Page(status: 403, title: "Access denied", message: "You are not allowed to open this page."),
        Page(status: 404, title: "Not found", message: "There is no page at this address."),
        Page(status: 413, title: "Upload too large", message: "This site does not accept an upload of this size."),
        Page(status: 503, title: "Temporarily unavailable", message: "Please try again in a moment."),
        Page(status: 504, title: "No response", message: "The site took too long to respond. Please try again."),
    ]

    private static let defaultTemplate = """
        <!doctype html>
        <html lang="en">
        <meta charset="utf-8">
        <meta name="viewport" content="width=device-width, initial-scale=1">
        <meta name="color-scheme" content="light dark">
        <title>{{title}}</title>
        <style>
        body { font: 18px/1.5 system-ui, sans-serif; max-width: 32em; margin: 20vh auto 0; padding: 0 1em; }
        p { white-space: pre-line; overflow-wrap: anywhere; }
        </style>
        <main><h1>{{title}}</h1><p>{{message}}</p><p><small>HTTP {{status}}</small></p></main>
        </html>

        """
}
