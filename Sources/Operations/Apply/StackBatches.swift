import Estate
import Planning

/// Decides which stacks may be deployed at the same time. See docs/internals/apply.md, "Many stacks".
enum StackBatches {
    /// The maximum number of deployments at a time. They all run on one manager, which must keep up its heartbeats.
    static let width = 4

    /// Splits the changed resources into batches of indices. The batches run in order, and their members in parallel.
    static func of(_ resources: [Resource]) -> [[Int]] {
        var users: [ExternalPart: Int] = [:]
        for case .stack(let stack) in resources {
            for part in Set(created(by: stack) + stack.externals) { users[part, default: 0] += 1 }
        }
        var batches: [[Int]] = [[]]
        for (index, resource) in resources.enumerated() {
            if isIndependent(resource, users: users) {
                batches[batches.count - 1].append(index)
            } else {
                batches += [[index], []]
            }
        }
        return batches.filter { !$0.isEmpty }
    }

    private static func isIndependent(_ resource: Resource, users: [ExternalPart: Int]) -> Bool {
        guard case .stack(let stack) = resource, !stack.services.contains(where: \.isJob) else { return false }
        return created(by: stack).allSatisfy { users[$0] == 1 }
    }

    private static func created(by stack: Stack) -> [ExternalPart] {
        let networks: [ExternalPart] = stack.networks.map { ExternalPart(.network, $0) }
        return networks + stack.volumes.map { ExternalPart(.volume, $0.name) }
    }
}
