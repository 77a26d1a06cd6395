package import Systems

package enum VolumeGroupsAPI {
    /// Detects support for volume groups. Older agents do not have this route.
    package static let isSupported = AgentRoute<NoContent, Bool>(.get, "/v1/volume-groups/supported")
}
