extension Docker.Client {
    /// `GET /services/{id}`: an id or a name.
    package func service(_ id: String) async throws -> Docker.Service { try await get("/services/\(id)") }

    /// `POST /services/{id}/update`. What the service was before is what Swarm rolls it back to from then on.
    package func change(service id: String, _ edit: (inout JSONValue) -> Void) async throws {
        try await change("/services/\(id)", edit)
    }

    /// `POST /services/{id}/update`: restarts its tasks though nothing of them changed.
    package func forceUpdate(service id: String) async throws {
        try await change("/services/\(id)") { $0.countUp() }
    }

    /// The same of a service that is being rolled back. An update would end that for Docker, and nobody would hear of it: so its
    /// label changes, and that change is what is rolled back. No task restarts for these two.
    package func forceRollBack(service id: String, changing label: String) async throws {
        try await forceUpdate(service: id)
        try await change("/services/\(id)") { spec in
            if spec["Labels"] == .null { spec["Labels"] = .object([:]) }
            spec["Labels"][label] = .string("again")
        }
        try await change("/services/\(id)", query: [("rollback", "previous")]) { _ in }
    }

    /// `GET /services/{id}/logs`: of all its tasks, on whichever hosts.
    package func logs(service id: String, _ options: Docker.LogOptions) async throws -> Docker.Logs {
        let body = try await stream("/services/\(id)/logs", query: options.query + [("details", "true")])
        return Docker.Logs(body: body, options: options, hasDetails: true)
    }
}

extension JSONValue {
    /// Swarm starts the tasks of a service again when this number changes.
    mutating func countUp() {
        let count = self["TaskTemplate"]["ForceUpdate"].integer ?? 0
        self["TaskTemplate"]["ForceUpdate"] = .integer(count + 1)
    }
}
