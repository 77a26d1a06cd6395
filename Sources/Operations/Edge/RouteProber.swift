import AgentAPI
package import Engines
package import Estate
import Hosts
import Planning
package import Systems

/// Probes routes from outside the estate. It uses this machine's DNS and trusted certificates, or those of the lab.
package struct RouteProber: Sendable {
    let web: Web.Visitor
    /// The addresses to which the lab's DNS resolves every name, or nil outside a lab.
    let addresses: [String]?

    package init(web: Web.Visitor, addresses: [String]?) {
        self.web = web
        self.addresses = addresses
    }

    package static func visitor(trusting file: String) throws -> Web.Visitor {
        guard let text = try InputLimit.certificates.read(file: file) else {
            throw Failure(.invalid, "\(file) cannot be read", next: "specify a PEM file with the CA certificate")
        }
        do {
            return try Web.Visitor(trusting: text)
        } catch {
            throw Failure(.invalid, "\(file): \(error)", next: "specify a PEM file with the CA certificate")
        }
    }

    /// Asks an agent for the cookies that pass the logins of these routes. Without one, a probe gets the login's 401.
    package static func passes(for routes: [String], of estate: Estate, from client: EstateClient) async -> [String:
        String]
    {
        let rules = estate.edgeRules
        let guarded = routes.filter { rules.options(of: $0).login != nil }
        guard !guarded.isEmpty else { return [:] }
        let all: [String: String]? = try? await client.withAny(fallback: true) { (host: OpenHost) -> [String: String] in
            var cookies: [String: String] = [:]
            for route in guarded {
                let name = RouteKey(route).probedName
                let cookie: String = try await host.hosts.ask(ConsoleAPI.probePass, name, of: [host.name])
                cookies[route] = cookie
            }
            return cookies
        }
        return all ?? [:]
    }

    package func looks(at names: [String], of estate: Estate, passes: [String: String] = [:]) async -> [String:
        RouteReport.ExternalProbe]
    {
        await withTaskGroup(of: (String, RouteReport.ExternalProbe).self) { group in
            for name in names where [.tunnel, .certificate].contains(RouteReport.way(of: name, in: estate.edge)) {
                group.addTask { (name, await look(at: RouteKey(name), pass: passes[name])) }
            }
            return await group.reduce(into: [:]) { $0[$1.0] = $1.1 }
        }
    }

    private func look(at route: RouteKey, pass: String?) async -> RouteReport.ExternalProbe {
        let name = route.probedName
        var look = RouteReport.ExternalProbe(addresses: await addresses(of: name))
        for address in look.addresses {
            do {
                look.answers[address] = try await web.ask(
                    name,
                    path: route.path + "/",
                    cookie: pass,
                    at: address,
                    port: 443,
                    isSecure: true
                )
            } catch {
                look.failures[address] = "\(error)"
            }
        }
        return look
    }

    /// Resolves a name to IPv4 addresses with the system resolver, including `/etc/hosts`.
    private func addresses(of name: String) async -> [String] {
        if let addresses { return addresses }
        let lines = (try? await Shell.run(Command("getent", ["ahostsv4", name], timeout: 10)))?.lines ?? []
        return Set(lines.compactMap { $0.split(separator: " ").first.map(String.init) }).sorted()
    }
}
