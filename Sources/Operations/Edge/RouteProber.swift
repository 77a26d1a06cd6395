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
        guard let text = HostFile.read(file) else {
            throw Failure(.invalid, "\(file) cannot be read", next: "specify a PEM file with the CA certificate")
        }
        do {
            return try Web.Visitor(trusting: text)
        } catch {
            throw Failure(.invalid, "\(file): \(error)", next: "specify a PEM file with the CA certificate")
        }
    }

    package func looks(at names: [String], of estate: Estate) async -> [String: RouteReport.ExternalProbe] {
        await withTaskGroup(of: (String, RouteReport.ExternalProbe).self) { group in
            for name in names where [.tunnel, .certificate].contains(RouteReport.way(of: name, in: estate.edge)) {
                group.addTask { (name, await look(at: name)) }
            }
            return await group.reduce(into: [:]) { $0[$1.0] = $1.1 }
        }
    }

    private func look(at name: String) async -> RouteReport.ExternalProbe {
        var look = RouteReport.ExternalProbe(addresses: await addresses(of: name))
        for address in look.addresses {
            do {
                look.answers[address] = try await web.ask(name, at: address, port: 443, isSecure: true)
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
