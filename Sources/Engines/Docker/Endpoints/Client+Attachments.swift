extension Docker.Client {
    /// `GET /networks`: the name of each network, by its ID.
    package func networkNames() async throws -> [String: String] {
        let all: [JSONValue] = try await get("/networks")
        return all.reduce(into: [:]) { names, network in names[network["Id"].text ?? ""] = network["Name"].text }
    }

    /// `GET /services`: the whole specs of the services with a label.
    package func serviceSpecs(labelled label: String) async throws -> [JSONValue] {
        let all: [JSONValue] = try await get("/services", query: filters(["label": [label]]))
        return all.map { $0["Spec"] }
    }
}
