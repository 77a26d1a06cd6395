package import EngineTypes
import Estate

/// Chooses the images that a host pulls before a failover needs them.
package enum StandbyImages {
    /// Returns the images of the running services that could move to the node. Images without a digest are left out,
    /// because pulling a tag could replace an image that was built on the host.
    package static func wanted(on node: Docker.Node, by services: [Docker.Service]) -> [String] {
        var images: Set<String> = []
        for service in services where service.spec.labels?[Labels.estate] != nil {
            let running: Int = service.tasks?.running ?? 0
            let mayMoveHere: Bool = service.spec.mode?.replicated != nil && service.isAllowed(on: node)
            if running > 0, mayMoveHere, ImageReference(service.image).digest != nil { images.insert(service.image) }
        }
        return images.sorted()
    }
}
