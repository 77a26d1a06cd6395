import Engines
import Estate
import Lab
import Operations
import Planning
import Workspace

extension RouteProber {
    /// Creates the client that probes routes. In a lab it uses the lab's addresses and certificate authority.
    ///
    /// - Throws: ``Failure`` if the file `root` contains no certificate.
    static func make(for estate: Estate, in workspace: Workspace, root: String?) async throws -> RouteProber {
        if let root { return RouteProber(web: try visitor(trusting: root), addresses: nil) }
        guard let lab = LabStore().around(workspace.directory), estate.edge.acme?.directory == lab.network.authority,
            let own = estate.edge.acme?.root
        else { return RouteProber(web: try Web.Visitor(), addresses: nil) }
        let office = try visitor(trusting: "\(workspace.directory)/\(own)")
        do {
            let roots = try await office.read("/roots/0", at: lab.network.authorityManagementURL)
            return RouteProber(web: try Web.Visitor(trusting: roots), addresses: lab.visitedAddresses)
        } catch {
            throw Failure(
                .failed,
                "the lab's certificate authority does not respond",
                words: "\(error)",
                next: "trivet lab up"
            )
        }
    }
}
