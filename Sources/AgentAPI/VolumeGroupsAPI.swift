package import Systems

package enum VolumeGroupsAPI {
    /// Agents that cannot place volume groups lack this route.
    package static let isSupported = AgentRoute<NoContent, Bool>(.get, "/v1/volume-groups/supported")
}
