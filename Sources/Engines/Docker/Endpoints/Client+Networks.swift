import FoundationEssentials

extension Docker.Client {
    /// Returns the networks that span the Swarm, by name.
    package func swarmNetworks() async throws -> [String: JSONValue] {
        let all: [JSONValue] = try await get("/networks")
        return all.filter { $0["Scope"].text == "swarm" }.reduce(into: [:]) { $0[$1["Name"].text ?? ""] = $1 }
    }

    package func create(network request: JSONValue) async throws {
        _ = try await call(.post, "/networks/create", body: Array(JSONEncoder().encode(request)))
    }

    package func remove(network name: String) async throws { _ = try await call(.delete, "/networks/\(name)") }

    /// Returns the IDs of the networks that a container is attached to.
    package func networkIDs(ofContainer id: String) async throws -> [String] {
        let container: JSONValue = try await get("/containers/\(id)/json")
        return container["NetworkSettings"]["Networks"].members.values.compactMap { $0["NetworkID"].text }
    }

    /// Returns the addresses that this host's DNS knows for each service in a network. This also works on a worker.
    package func serviceAddresses(inNetwork id: String) async throws -> [String: Set<String>] {
        let network: JSONValue = try await get("/networks/\(id)", query: [("verbose", "true")])
        return network["Services"].members.mapValues { service in
            Set(service["Tasks"].items.compactMap { $0["EndpointIP"].text })
        }
    }
}
