import FoundationEssentials

extension Docker {
    /// Filters for Docker's list requests, such as `{"label":["trivet.estate=home"]}`.
    package typealias Filters = [String: [String]]

    /// Reads the Swarm's objects from Docker's API, on this host or on another.
    package protocol SwarmSource: Sendable {
        var roster: Roster { get }
        /// Sends a GET request and decodes the response.
        func get<Value: Decodable & Sendable>(_ path: String, query: [(String, String)]) async throws -> Value
    }
}

extension Docker.SwarmSource {
    /// `GET /info`
    package func info() async throws -> Docker.Info { try await get("/info", query: []) }

    /// `GET /nodes`, with each node's host in the estate.
    package func nodes() async throws -> [Docker.Node] { roster.identify(try await get("/nodes", query: [])) }

    /// `GET /services`, with the numbers of running and desired tasks.
    package func services(filters: Docker.Filters = [:]) async throws -> [Docker.Service] {
        let all: [Docker.Service] = try await get("/services", query: [("status", "true")] + self.filters(filters))
        return all.filter { $0.spec.name != Docker.Anchor.name }
    }

    /// `GET /tasks`
    package func tasks(filters: Docker.Filters = [:]) async throws -> [Docker.Task] {
        try await get("/tasks", query: self.filters(filters))
    }

    package func filters(_ filters: Docker.Filters) throws -> [(String, String)] {
        guard !filters.isEmpty else { return [] }
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        return [("filters", String(decoding: try encoder.encode(filters), as: UTF8.self))]
    }
}
