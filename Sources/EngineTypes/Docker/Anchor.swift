extension Docker {
    /// An internal service whose idle container keeps each host attached to the stacks' networks. The Docker client
    /// omits it from lists of services, containers and images.
    package enum Anchor {
        package static let name = "trivet-anchor"
        /// The anchor service's image, which each host creates locally. Swarm still tries to pull it, and the
        /// `localhost` name keeps that attempt on the host.
        package static let image = "localhost:1/trivet-anchor:1"
    }
}
