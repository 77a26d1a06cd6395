package import Platform
package import Systems

package enum PackageUpdatesAPI {
    /// A host that upgrades itself asks the leader to drain or resume its node.
    package static let node = AgentRoute<SelfUpgrade.NodeRequest, SelfUpgrade.Node>(
        .post,
        "/v1/node",
        bodyLimit: 1 << 12
    )
}
