package import Systems

package enum StorageAPI {
    package static let host = AgentRoute<NoContent, CephMountStatus>(.get, "/v1/files")
    package static let estate = AgentRoute<NoContent, StorageReport>(.get, "/v1/estate/storage")
}
