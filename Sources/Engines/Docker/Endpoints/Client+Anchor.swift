extension Docker {
    package struct Network: Sendable, Equatable {
        package var id: String
        /// The network's subnets in CIDR notation, such as `10.0.1.0/24`.
        package var subnets: [String]
    }
}

extension Docker.Client {
    /// Returns the internal service that keeps hosts attached to the stacks' networks, or nil if it does not exist.
    package func anchor() async throws -> Docker.Service? {
        do {
            return try await service(Docker.Anchor.name)
        } catch let failure as Docker.Failure where failure.code == .notFound { return nil }
    }

    package func overlayNetworks() async throws -> [Docker.Network] {
        let all: [JSONValue] = try await get("/networks", query: filters(["driver": ["overlay"]]))
        return all.map {
            Docker.Network(id: $0["Id"].text ?? "", subnets: $0["IPAM"]["Config"].items.compactMap(\.["Subnet"].text))
        }
    }
}
