extension Docker.Client {
    /// Inspects a service by ID or name.
    package func service(_ id: String) async throws -> Docker.Service { try await get("/services/\(id)") }

    /// Edits a service's spec. The spec before this edit becomes Swarm's rollback target.
    ///
    /// - Parameter login: the registry login for the image, or nil to keep the one that the service has.
    package func change(service id: String, login: Docker.Login? = nil, _ edit: (inout JSONValue) -> Void) async throws
    {
        try await change("/services/\(id)", login: login, edit)
    }

    /// Restarts a service's tasks without changing them, like `docker service update --force`.
    package func forceUpdate(service id: String) async throws {
        try await change("/services/\(id)") { $0.incrementForceUpdate() }
    }

    /// Restarts the tasks of a service that is being rolled back, and preserves its rollback status.
    ///
    /// A forced update clears that status, so the rollback would go unreported. To restore it, this changes a label and
    /// rolls that change back. Neither of those two steps restarts a task.
    package func forceRollBack(service id: String, changing label: String) async throws {
        try await forceUpdate(service: id)
        try await change("/services/\(id)") { spec in
            if spec["Labels"] == .null { spec["Labels"] = .object([:]) }
            spec["Labels"][label] = .string("again")
        }
        try await change("/services/\(id)", query: [("rollback", "previous")]) { _ in }
    }
}

extension JSONValue {
    /// Increments `ForceUpdate` in a service spec, which makes Swarm restart the service's tasks.
    mutating func incrementForceUpdate() {
        let count = self["TaskTemplate"]["ForceUpdate"].integer ?? 0
        self["TaskTemplate"]["ForceUpdate"] = .integer(count + 1)
    }
}
