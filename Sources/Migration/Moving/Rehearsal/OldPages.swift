import Escaping
import Estate
import Planning

/// Requests an application's pages on the old server. The requests start on that server, so they need no open port
/// and cannot get the estate's host banned.
struct OldPages {
    private struct Site {
        var front: PageRequest
        var listener: OldListener
    }

    private static let logBytes = 1 << 20
    private static let logLimit = 4

    private let context: MoveContext
    private var sites: [Site] = []

    var frontPages: [PageRequest] { sites.map(\.front) }

    /// Finds out at which address and with which scheme the old server serves each route.
    init(_ context: MoveContext) async throws {
        self.context = context
        let routes = context.request.rehearsal.routes
        guard !routes.isEmpty else { return }
        let script = "curl --version > /dev/null || exit; echo $(hostname -I); ss -ltnp || true"
        let facts = try await context.check(
            Command("sh", ["-c", script]),
            on: .oldServer,
            "Trivet could not run curl on \(context.request.server)",
            next: "run `apt-get install curl` there, then run the same command again"
        ).output
        let own = facts.bytes(before: "\n").splitBytes(at: " ").first(where: OldListener.isIPv4) ?? OldListener.loopback
        let listeners = OldListener.all(in: facts, of: context.request.plan.web)
        for route in routes {
            let path = route.path + "/"
            let front = PageRequest(scheme: "http", host: route.hostName, path: path, source: .frontPage, visitor: own)
            var found = try await site(of: front, among: listeners)
            if found == nil { found = try await container(of: route, front: front) }
            sites.append(found ?? Site(front: front, listener: listeners[0]))
        }
    }

    func response(to request: PageRequest) async throws -> PageResponse {
        let site = sites.first { $0.front.host == request.host && $0.front.scheme == request.scheme }
        guard let site else { return PageResponse() }
        return try await response(to: request, at: site.listener)
    }

    /// Returns the end of the access logs. It includes the previous file, in case a log has just been rotated.
    func accessLog() async throws -> String {
        let plan = context.request.plan
        let logs: [String] = plan.accessLogs ?? plan.web.map { "/var/log/\($0)/access.log" }
        let script = #"""
            for log; do
                for file in "$log.1" "$log"; do [ ! -f "$file" ] || tail -c "$0" "$file"; done | tail -c "$0"
            done
            """#
        let paths = Array(logs.filter(Paths.isAbsolute).prefix(Self.logLimit))
        let command = Command("sh", ["-c", script, "\(Self.logBytes)"] + paths)
        let result = try await context.check(command, on: .oldServer, "reading the old access logs failed")
        return String(decoding: result.output.utf8.prefix(Self.logBytes * Self.logLimit), as: UTF8.self)
    }

    /// Chooses HTTPS only with evidence that the site has it, because port 443 serves another site for unknown names.
    private func site(of front: PageRequest, among listeners: [OldListener]) async throws -> Site? {
        let plain = try await located(front, at: listeners.first { !$0.isSecure } ?? OldListener(port: 80))
        var secureFront = front
        secureFront.scheme = "https"
        let demandsHTTPS = plain.head.location?.hasBytePrefix("https://") == true
        if let listener = listeners.first(where: \.isSecure) {
            let secure = try await located(secureFront, at: listener)
            if secure.head.status != 0 {
                if demandsHTTPS || plain.head.status == 0 { return secure.site }
                let check = secure.site.listener.certificateCheck(for: front.host)
                if try await context.run(check, on: .oldServer).succeeded { return secure.site }
            }
        }
        guard plain.head.status != 0 else { return nil }
        // If the site demands HTTPS without offering it, a proxy in front of the old server provides it.
        return Site(front: demandsHTTPS ? secureFront : front, listener: plain.site.listener)
    }

    /// Finds a container that visitors reach without a web server, such as through a tunnel.
    private func container(of route: Route, front: PageRequest) async throws -> Site? {
        let found = try await context.run(context.request.plan.addressLookup(of: route.service), on: .oldServer)
        guard let address = found.output.splitBytes(atAnyOf: " \n").first(where: OldListener.isIPv4) else { return nil }
        var secureFront = front
        secureFront.scheme = "https"
        return Site(front: secureFront, listener: OldListener(address: address, port: route.port))
    }

    /// Prefers the loopback address, unless the site is a virtual host that is bound to the server's own address.
    private func located(_ front: PageRequest, at listener: OldListener) async throws -> (site: Site, head: PageHead) {
        let local = try await response(to: front, at: listener)
        if listener.address == OldListener.loopback, !local.head.isDenied {
            let outer = OldListener(address: front.visitor, port: listener.port)
            let other = try await response(to: front, at: outer)
            let again = try await response(to: front, at: listener)
            if other.head.status != 0, PageDifference.between(local, and: other, to: front, repeated: again) != nil {
                return (Site(front: front, listener: outer), other.head)
            }
        }
        return (Site(front: front, listener: listener), local.head)
    }

    private func response(to request: PageRequest, at listener: OldListener) async throws -> PageResponse {
        let what = "requesting \(request.url) on \(context.request.server) failed"
        let result = try await context.check(listener.command(for: request), on: .oldServer, what)
        return PageResponse(output: result.output, to: request, port: listener.port)
    }
}
