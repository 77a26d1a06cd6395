package import Systems

package enum VolumesAPI {
    package static let host = AgentRoute<NoContent, HostVolumes>(.get, "/v1/volumes")
    package static let estate = AgentRoute<NoContent, EstateVolumes>(.get, "/v1/estate/volumes")
    /// This host's containers, including stopped ones, by volume.
    package static let users = AgentRoute<NoContent, [String: [VolumeStatus.User]]>(.get, "/v1/volumes/users")
    package static let holds = AgentRoute<NoContent, HostHolds>(.get, "/v1/volumes/holds")
    /// Lists the snapshots of the volume that the `volume` query parameter names.
    package static let snapshots = AgentRoute<NoContent, VolumeReply>(.get, "/v1/volumes/snapshots")
    package static let past = AgentRoute<NoContent, VolumePast>(.get, "/v1/volumes/past")

    package static let remove = AgentRoute<VolumeRequest, VolumeReply>(.post, "/v1/volumes/remove")
    package static let restore = AgentRoute<VolumeRequest, VolumeReply>(.post, "/v1/volumes/restore")
    package static let replace = AgentRoute<VolumeRequest, VolumeReply>(.post, "/v1/volumes/replace")
    package static let quota = AgentRoute<VolumeRequest, VolumeReply>(.post, "/v1/volumes/quota")
    package static let snapshot = AgentRoute<VolumeRequest, VolumeReply>(.post, "/v1/volumes/snapshot")
    /// Prevents containers from using a volume while data is copied into it. Creates the volume if needed.
    package static let beginFilling = AgentRoute<VolumeRequest, VolumeReply>(.post, "/v1/volumes/fill")
    package static let endFilling = AgentRoute<VolumeRequest, VolumeReply>(.post, "/v1/volumes/filled")
}
