import Engines
import Estate
import FoundationEssentials
import Planning

/// The queries that the stacks of one plan have in common. Each is sent once, so a new plan needs a new value.
struct StackQueries: Sendable {
    private struct Refusal: Decodable, Sendable { var stack, digest: String }
    private struct UpdateState: Decodable { var refusals: [Refusal] }

    var docker: Docker.Client = Stack.docker
    /// The Docker client for resolving tags, which has a shorter timeout.
    var resolver = Docker.Client(deadline: Stack.registryDeadline)
    /// The digests by image. All stacks of a plan have the same registry logins.
    let digests = SharedResults<String>()
    private let servicesByStack = SharedResults<[String: [Docker.Service]]>()
    private let refusals = SharedResults<[Refusal]>()

    func services(of stack: String) async throws -> [Docker.Service] {
        let all = try await servicesByStack.value {
            let listed = try await docker.services(filters: ["label": [Labels.stack]])
            return Dictionary(grouping: listed) { $0.spec.labels?[Labels.stack] ?? "" }
        }
        return all[stack] ?? []
    }

    /// Returns the image digests that automatic updates have rejected for a stack.
    func refusedDigests(of stack: String) async throws -> [String] {
        let all = try await refusals.value {
            guard let stored = try await docker.numbered(labelled: Labels.updates).last else { return [] }
            return try JSONDecoder().decode(UpdateState.self, from: Data(stored.content)).refusals
        }
        return all.filter { $0.stack == stack }.map(\.digest)
    }
}
