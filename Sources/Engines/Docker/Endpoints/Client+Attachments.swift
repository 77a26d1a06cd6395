extension Docker.Client {
    /// Returns the name of each Docker network, keyed by its ID.
    package func networkNames() async throws -> [String: String] {
        let all: [JSONValue] = try await get("/networks")
        return all.reduce(into: [:]) { names, network in names[network["Id"].text ?? ""] = network["Name"].text }
    }

    /// Returns the complete specs of the services that have the label.
    package func serviceSpecs(labelled label: String) async throws -> [JSONValue] {
        let all: [JSONValue] = try await get("/services", query: filters(["label": [label]]))
        return all.map { $0["Spec"] }
    }
}
