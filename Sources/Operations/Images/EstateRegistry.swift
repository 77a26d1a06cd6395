import Estate
import Planning
package import Systems
import Workspace

/// Pushes and lists images in the estate's own registry.
package struct EstateRegistry: Workflow {
    package let context: OperationContext

    package init(_ context: OperationContext) { self.context = context }

    /// Pushes an image that Docker or Podman has on this machine.
    package func push(_ image: String, tag: String?, through host: String?) async throws -> PushedImage {
        let estate = try workspace.estate()
        let name = tag ?? LocalImage.plainName(of: image, own: estate.registry?.server)
        let own = try OwnImage(named: name, in: estate)
        let local = try await LocalImage.find(image, by: programs)
        let host = try await ImageHost.find(host, in: context, isBuilder: false)
        guard local.architecture == host.architecture else {
            throw Failure(
                .invalid,
                "\(image) is for \(local.architecture), and \(host.host.name) is \(host.architecture)",
                next: "build it on a host: trivet image build DIRECTORY"
            )
        }
        let delivery = ImageDelivery(context, host: host, image: own)
        try await delivery.push(local)
        return delivery.pushed
    }

    package func images() async throws -> [RegistryListing.Image] {
        let estate = try workspace.estate()
        guard let registry = estate.registry else { throw Failure.noRegistry }
        let hosts = estate.hosts.filter { RegistrySystem.runs(on: $0, of: estate) }
        return try await connections.withAny(hosts, fallback: true) { session in
            try await RegistryListing.images(in: registry) { try await session.run($0) }
        }
    }
}
