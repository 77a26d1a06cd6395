extension Docker.Client {
    package func version() async throws -> Docker.Version { try await get("/version") }

    /// Streams Docker events until the connection closes or the calling task is cancelled.
    package func events(filters: Docker.Filters = [:]) async throws -> Docker.Events {
        Docker.Events(body: try await stream("/events", query: self.filters(filters)))
    }

    /// Requests `/version` without an API version prefix, in order to negotiate the API version.
    func unversioned() async throws -> Docker.Version {
        let operation = "GET /version"
        let answer = try await translating(operation) { try await wire.send(.get, "/version") }
        guard answer.status == 200 else { throw refusal(answer.status, operation, answer.body) }
        return try decode(answer.body, operation: operation)
    }
}
