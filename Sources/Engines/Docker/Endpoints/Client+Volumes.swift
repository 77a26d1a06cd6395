extension Docker.Client {
    /// Lists the names of all volumes, or of one driver's. As a side effect, Docker loads all volume drivers.
    package func volumes(ofDriver driver: String? = nil) async throws -> [String] {
        let wanted: Docker.Filters = driver.map { ["driver": [$0]] } ?? [:]
        let list: Docker.VolumeList = try await get("/volumes", query: filters(wanted))
        return (list.volumes ?? []).map(\.name)
    }
}

extension Docker {
    struct VolumeList: Decodable, Sendable, Equatable {
        struct Volume: Decodable, Sendable, Equatable {
            enum CodingKeys: String, CodingKey {
                case name = "Name"
            }
            var name: String
        }

        enum CodingKeys: String, CodingKey {
            case volumes = "Volumes"
        }
        var volumes: [Volume]?
    }
}
