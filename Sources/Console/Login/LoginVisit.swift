import Escaping
import HTTPTypes
import Hummingbird
import Systems

/// A validated host name with an optional port, to which a browser may be redirected.
struct LoginSite: Sendable {
    let name: String
    /// The name, followed by the port if there is one.
    let authority: String

    init?(_ text: String?) {
        let parts = (text ?? "").lowercased().splitBytes(at: ":", maxSplits: 1, keepingEmpty: true)
        guard let name = parts.first, LoginPass.isPlain(name) else { return nil }
        guard let port = UInt16(parts.count == 2 ? parts[1] : "443") else { return nil }
        self.name = name
        authority = port == 443 ? name : "\(name):\(port)"
    }

    /// Returns another name with the same port.
    func authority(of other: String) -> String { other + authority.trimmingBytePrefix(name) }

    /// Whether a redirect to this path stays on the site. Browsers read a backslash as a slash, and skip tabs and line
    /// breaks.
    static func isReturnPath(_ path: String) -> Bool {
        let isPrintable = path.utf8.allSatisfy { $0 > 0x20 && $0 < 0x7f }
        let hasOneSlash = path.hasBytePrefix("/") && !path.hasBytePrefix("//")
        return isPrintable && hasOneSlash && !path.containsByte(of: "\\") && path.utf8.count <= 4096
    }
}

/// The parts of a visitor's request that matter to the login before a route.
struct LoginVisit: Sendable {
    /// The prefix of the cookies that tie a login to the browser that began it.
    static let stateCookie = "__Host-trivet-state-"

    let request: Request
    let site: LoginSite

    func header(_ name: String) -> String? { HTTPField.Name(name).flatMap { request.headers[$0] } }

    func query(_ name: Substring) -> String { request.uri.queryParameters[name].map(String.init) ?? "" }

    var pass: String { cookies(startingWith: LoginPass.cookie + "=").first ?? "" }
    var operatorPass: String { cookies(startingWith: LoginPass.operatorCookie + "=").first ?? "" }
    var states: [String] { cookies(startingWith: Self.stateCookie) }
    var acceptsHTML: Bool { request.headers[.accept]?.containsBytes("text/html") ?? false }

    /// The path and query that Caddy asks about, or nil if a login cannot return to them.
    var checkedPath: String? { header("Trivet-Uri").flatMap { LoginSite.isReturnPath($0) ? $0 : nil } }

    /// Whether Caddy asks about the loading of a whole tab. A redirect would lose a form's data, and fails in a frame.
    var isNavigation: Bool {
        guard header("Trivet-Method") == "GET" else { return false }
        // A navigation that passes through a service worker can have an empty destination and the mode `same-origin`.
        guard ["document", "empty"].contains(header("Sec-Fetch-Dest") ?? "document") else { return false }
        let mode = header("Sec-Fetch-Mode") ?? "same-origin"
        return mode == "navigate" || (mode == "same-origin" && acceptsHTML)
    }

    var isSameOrigin: Bool {
        if let relation = header("Sec-Fetch-Site") { return relation == "same-origin" }
        return request.headers[.origin] == "https://\(site.authority)"
    }

    /// The HTTPS site whose page has sent the request, if it uses the same port.
    var origin: LoginSite? {
        guard let text = request.headers[.origin], text.hasBytePrefix("https://") else { return nil }
        let other = LoginSite(text.trimmingBytePrefix("https://"))
        return other.flatMap { $0.authority == site.authority(of: $0.name) ? $0 : nil }
    }

    /// Whether Caddy asks about a CORS preflight, which browsers always send without cookies.
    var isPreflight: Bool { header("Trivet-Method") == "OPTIONS" && header("Access-Control-Request-Method") != nil }

    /// Whether Caddy asks about a browser's check for a new version of a service worker.
    var fetchesServiceWorker: Bool { header("Trivet-Method") == "GET" && header("Service-Worker") == "script" }

    private func cookies(startingWith prefix: String) -> [String] {
        let all = (request.headers[.cookie] ?? "").splitBytes(atAnyOf: ";").map { $0.trimmingBytePrefix(" ") }
        let values: [String] = all.filter { $0.hasBytePrefix(prefix) }.compactMap { $0.bytes(after: "=") }
        return values.filter(LoginPass.isPlain)
    }
}
