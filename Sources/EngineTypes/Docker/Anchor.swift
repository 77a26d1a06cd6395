extension Docker {
    /// The service whose idle container keeps each host in the stacks' networks. It is none of the operator's: the client's lists of
    /// services, containers and images leave it out.
    package enum Anchor {
        package static let name = "trivet-anchor"
        /// Each host makes it for itself. Swarm tries to pull it all the same, and this name keeps that try on the host.
        package static let image = "localhost:1/trivet-anchor:1"
    }
}
