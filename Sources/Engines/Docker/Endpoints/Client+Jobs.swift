import FoundationEssentials

/// The Docker API calls for jobs, which are services that run to completion.
extension Docker.Client {
    /// The tasks of a service whose containers have a label.
    package func tasks(of service: String, labelled label: String, _ value: String) async throws -> [Docker.Task] {
        let all: [JSONValue] = try await get("/tasks", query: filters(["service": [service]]))
        let own = all.filter { $0["Spec"]["ContainerSpec"]["Labels"][label] == .string(value) }
        return try decode(Array(JSONEncoder().encode(own)), operation: "GET /tasks")
    }

    /// The node on which a service runs with one of these volumes.
    package func node(using volumes: [String]) async throws -> String? {
        let users = try await services().filter { $0.mounts.contains { volumes.contains($0.source ?? "") } }
        guard !users.isEmpty else { return nil }
        return try await tasks(filters: ["service": users.map(\.id), "desired-state": ["running"]]).compactMap(\.node)
            .min()
    }

    /// Sets a service label, which does not restart the service's tasks.
    package func setLabel(_ label: String, to value: String, service id: String) async throws {
        try await change("/services/\(id)") { $0["Labels"][label] = .string(value) }
    }

    /// Reruns a service whose tasks have exited. It turns off automatic rollback, because they will exit again.
    package func startAgain(service id: String) async throws {
        try await change("/services/\(id)") { spec in
            spec["UpdateConfig"]["FailureAction"] = "continue"
            spec.incrementForceUpdate()
        }
    }

    /// Starts a job again if Docker could not start its containers.
    ///
    /// - Parameter tasks: the newest task of each replica.
    /// - Returns: whether another attempt is on its way.
    package func repeatFalseStart(of service: Docker.Service, tasks: [Docker.Task]) async throws -> Bool {
        switch FalseStarts(labels: service.spec.labels).step(for: tasks) {
        case .accept: return false
        case .wait: return true
        case .startAgain(let label):
            try await change("/services/\(service.id)") { spec in
                guard spec["Labels"][FalseStarts.label].text == service.spec.labels?[FalseStarts.label] else { return }
                spec["Labels"][FalseStarts.label] = .string(label)
                spec["UpdateConfig"]["FailureAction"] = "continue"
                spec.incrementForceUpdate()
            }
            return true
        }
    }

    /// Returns a service's complete spec as raw JSON.
    package func spec(service id: String) async throws -> JSONValue {
        let service: JSONValue = try await get("/services/\(id)")
        return service["Spec"]
    }

    package func create(service spec: JSONValue, login: Docker.Login? = nil) async throws {
        _ = try await call(
            .post,
            "/services/create",
            headers: Self.headers(login),
            body: Array(JSONEncoder().encode(spec))
        )
    }

    /// Returns the contents of the Swarm configs that have the label, keyed by name.
    package func configs(labelled label: String) async throws -> [String: [UInt8]] {
        let all: [JSONValue] = try await get("/configs", query: filters(["label": [label]]))
        return all.reduce(into: [:]) { configs, config in
            guard case .string(let name) = config["Spec"]["Name"], case .string(let data) = config["Spec"]["Data"]
            else { return }
            configs[name] = Data(base64Encoded: data).map(Array.init)
        }
    }

    package struct NumberedConfig: Sendable {
        package var number: Int
        package var content: [UInt8]
    }

    /// Returns the Swarm configs that have the label and a name ending in `_NUMBER`, in ascending order of that number.
    package func numbered(labelled label: String) async throws -> [NumberedConfig] {
        try await configs(labelled: label).compactMap { name, content in
            name.split(separator: "_").last.flatMap { UInt32($0) }.map {
                NumberedConfig(number: Int($0), content: content)
            }
        }.sorted { $0.number < $1.number }
    }

    package func create(config name: String, _ content: [UInt8], labels: JSONValue) async throws {
        let spec: JSONValue = [
            "Name": .string(name), "Labels": labels, "Data": .string(Data(content).base64EncodedString()),
        ]
        _ = try await call(.post, "/configs/create", body: Array(JSONEncoder().encode(spec)))
    }

    package func remove(config name: String) async throws { _ = try await call(.delete, "/configs/\(name)") }

    package func remove(service id: String) async throws { _ = try await call(.delete, "/services/\(id)") }
}
