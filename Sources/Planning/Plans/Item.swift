/// A resource, such as a file or package, and the Trivet system that it belongs to, such as the firewall or the
/// database.
package struct Item: Sendable, Equatable {
    package var system: SystemName
    package var resource: Resource
    /// The system, such as Swarm, whose cluster-wide setup must succeed before this resource is applied.
    package var needs: SystemName?

    package init(_ system: SystemName, _ resource: Resource, needs: SystemName? = nil) {
        self.system = system
        self.resource = resource
        self.needs = needs
    }
}
