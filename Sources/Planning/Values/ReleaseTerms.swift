/// The agent's instructions for the deployment that rolls a release out.
package struct ReleaseTerms: Sendable, Equatable, Codable {
    package var number: Int
    /// The serving tasks of each service whose first new replica is checked alone, by the service's full name.
    package var heldServices: [String: [String]]
    /// The names of the secrets and configs that earlier releases need.
    package var keptAttachments: [String]

    package init(number: Int, heldServices: [String: [String]] = [:], keptAttachments: [String] = []) {
        self.number = number
        self.heldServices = heldServices
        self.keptAttachments = keptAttachments
    }
}
