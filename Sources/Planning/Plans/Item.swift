/// A resource and the system it belongs to.
package struct Item: Sendable, Equatable {
    package var system: SystemName
    package var resource: Resource
    /// The system whose cluster step must succeed before this resource is applied.
    package var needs: SystemName?

    package init(_ system: SystemName, _ resource: Resource, needs: SystemName? = nil) {
        self.system = system
        self.resource = resource
        self.needs = needs
    }
}
