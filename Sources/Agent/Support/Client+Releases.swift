import EngineTypes
import Engines
import Estate
import FoundationEssentials
import Systems

extension Docker.Client {
    /// Returns the newest history of each stack, in the order of the stacks' names.
    func releaseHistories() async throws -> [ReleaseHistory] {
        var newest: [String: ReleaseHistory] = [:]
        for config in try await numbered(labelled: Labels.releases) {
            let history = try StatusCoding.decoder().decode(ReleaseHistory.self, from: Data(config.content))
            newest[history.stack] = history
        }
        return newest.values.sorted { $0.stack < $1.stack }
    }

    func services(of stack: String) async throws -> [Docker.Service] {
        try await services(filters: ["label": ["\(Labels.stack)=\(stack)"]])
    }

    func tasks(of services: [Docker.Service]) async throws -> [Docker.Task] {
        services.isEmpty ? [] : try await tasks(filters: ["service": services.map(\.id)])
    }

    func specs(of stack: String) async throws -> [JSONValue] {
        try await serviceSpecs(labelled: "\(Labels.stack)=\(stack)")
    }
}
