import Engines
import Estate
import Hosts
import Lab
import Planning
import Systems

/// Looks at routes from outside, with this machine's DNS and trust, or with those of the lab that the estate lives in.
struct RouteVisitor: Sendable {
    private let web: Web.Visitor
    /// Where a lab's DNS leads every name; nil outside of labs.
    private let addresses: [String]?

    /// - Throws: ``Failure`` for a file without a certificate.
    static func make(for estate: Estate, in workspace: Workspace, root: String?) async throws -> RouteVisitor {
        if let root { return RouteVisitor(web: try visitor(trusting: root), addresses: nil) }
        guard let lab = LabStore().around(workspace.directory), estate.edge.acme?.directory == lab.network.authority,
            let own = estate.edge.acme?.root
        else { return RouteVisitor(web: try Web.Visitor(), addresses: nil) }
        let office = try visitor(trusting: "\(workspace.directory)/\(own)")
        do {
            let roots = try await office.read("/roots/0", at: lab.network.authorityOffice)
            return RouteVisitor(web: try Web.Visitor(trusting: roots), addresses: lab.visitedAddresses)
        } catch {
            throw Failure(.failed, "the lab's authority does not answer", words: "\(error)", next: "trivet lab up")
        }
    }

    private static func visitor(trusting file: String) throws -> Web.Visitor {
        guard let text = HostFile.read(file) else {
            throw Failure(.invalid, "\(file) cannot be read", next: "name a PEM file with the authority's certificate")
        }
        do {
            return try Web.Visitor(trusting: text)
        } catch {
            throw Failure(.invalid, "\(file): \(error)", next: "name a PEM file with the authority's certificate")
        }
    }

    func looks(at names: [String], of estate: Estate) async -> [String: RouteReport.Look] {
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
