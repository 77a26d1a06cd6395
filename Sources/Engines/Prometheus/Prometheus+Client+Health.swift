import FoundationEssentials

extension Prometheus.Client {
    private struct Overview: Decodable {
        struct Group: Decodable { var rules: [Prometheus.RuleState] }
        struct Content: Decodable {
            var groups: [Group]?
            var activeTargets: [Prometheus.TargetState]?
        }
        var data: Content
    }

    /// Returns the state of all alerting and recording rules.
    package func rules() async throws -> [Prometheus.RuleState] {
        try await overview("/rules").groups?.flatMap(\.rules) ?? []
    }

    /// Returns the state of all scrape targets.
    package func targets() async throws -> [Prometheus.TargetState] {
        try await overview("/targets?state=active").activeTargets ?? []
    }

    private func overview(_ path: String) async throws -> Overview.Content {
        let response = try await ask(path)
        guard response.status == 200 else {
            throw Prometheus.Failure(description: "\(response.status) \(response.text)")
        }
        return try JSONDecoder().decode(Overview.self, from: Data(response.body)).data
    }
}
