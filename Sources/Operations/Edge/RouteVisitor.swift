package import Engines
package import Estate
import Hosts
import Planning
package import Systems

/// Looks at routes from outside, with this machine's DNS and trust, or with those of the lab that the estate lives in.
package struct RouteVisitor: Sendable {
    let web: Web.Visitor
    /// Where a lab's DNS leads every name; nil outside of labs.
    let addresses: [String]?

    package init(web: Web.Visitor, addresses: [String]?) {
        self.web = web
        self.addresses = addresses
    }

    package static func visitor(trusting file: String) throws -> Web.Visitor {
        guard let text = HostFile.read(file) else {
            throw Failure(.invalid, "\(file) cannot be read", next: "name a PEM file with the authority's certificate")
        }
        do {
            return try Web.Visitor(trusting: text)
        } catch {
            throw Failure(.invalid, "\(file): \(error)", next: "name a PEM file with the authority's certificate")
        }
    }

    package func looks(at names: [String], of estate: Estate) async -> [String: RouteReport.Look] {
        await withTaskGroup(of: (String, RouteReport.Look).self) { group in
            for name in names where [.tunnel, .certificate].contains(RouteReport.way(of: name, in: estate.edge)) {
                group.addTask { (name, await look(at: name)) }
            }
            return await group.reduce(into: [:]) { $0[$1.0] = $1.1 }
        }
    }

    private func look(at name: String) async -> RouteReport.Look {
        var look = RouteReport.Look(addresses: await addresses(of: name))
        for address in look.addresses {
            do {
                look.answers[address] = try await web.ask(name, at: address, port: 443, isSecure: true)
            } catch {
                look.failures[address] = "\(error)"
            }
        }
        return look
    }

    /// As this machine's resolver knows it, `/etc/hosts` included.
    private func addresses(of name: String) async -> [String] {
        if let addresses { return addresses }
        let lines = (try? await Shell.run(Command("getent", ["ahostsv4", name], timeout: 10)))?.lines ?? []
        return Set(lines.compactMap { $0.split(separator: " ").first.map(String.init) }).sorted()
    }
}
