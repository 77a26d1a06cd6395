import FoundationEssentials

extension Docker.Client {
    /// - Parameter value: nil removes the label.
    package func setLabel(_ label: String, to value: String?, node id: String) async throws {
        try await setLabels([label], to: value, node: id)
    }

    /// Gives several labels the same value in one update.
    package func setLabels(_ keys: [String], to value: String?, node id: String) async throws {
        try await change("/nodes/\(id)") { spec in
            var labels = spec["Labels"].members
            for key in keys { labels[key] = value.map(JSONValue.string) }
            spec["Labels"] = .object(labels)
        }
    }

    package func change(node id: String, _ edit: (inout JSONValue) -> Void) async throws {
        try await change("/nodes/\(id)", edit)
    }

    package func changeSwarm(_ edit: (inout JSONValue) -> Void) async throws { try await change("/swarm", edit) }

    /// Reads a Swarm object, edits its spec and writes it back. It starts over if a concurrent update came first.
    func change(
        _ path: String,
        query: [(String, String)] = [],
        login: Docker.Login? = nil,
        _ edit: (inout JSONValue) -> Void
    ) async throws {
        let attempts = 5
        for attempt in 1...attempts {
            let object: JSONValue = try await get(path)
            var spec = object["Spec"]
            edit(&spec)
            let version = object["Version"]["Index"].integer ?? 0
            let body = Array(try JSONEncoder().encode(spec))
            do {
                let items: [(String, String)] = [("version", "\(version)")] + query
                _ = try await call(.post, "\(path)/update", query: items, headers: Self.headers(login), body: body)
                return
            } catch let failure as Docker.Failure where failure.code == .outOfSequence && attempt < attempts {
                continue
            }
        }
    }
}
