/// The observed state of one resource on a host. Hosts return observations in the order of the requested resources.
package struct Observation: Sendable, Equatable, Codable {
    /// The resource's `Observed` as JSON; nil when observing it failed.
    package var json: String?
    package var failure: Failure?

    package init(json: String?, failure: Failure? = nil) {
        self.json = json
        self.failure = failure
    }
}
