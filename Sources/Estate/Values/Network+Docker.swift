extension Network {
    /// The range of Docker's bridge networks on every host.
    package static let dockerBridges = "172.30.0.0/16"
}
