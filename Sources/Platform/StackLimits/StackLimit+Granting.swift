package import EngineTypes
import Estate
import Planning
package import Systems

extension StackLimit {
    /// Creates a limit to the stacks that have these names now.
    ///
    /// - Throws: ``Failure`` with all names that are not deployed.
    package static func granting(_ names: [String], isReadOnly: Bool, among services: [Docker.Service]) throws
        -> StackLimit
    {
        var deployed: [String: Grant] = [:]
        for service in services {
            guard let stack = service.spec.labels?[Labels.stack] else { continue }
            let created: Int = (LogTime(service.created ?? "")?.nanoseconds ?? 0) / 1_000_000_000
            var grant: Grant = deployed[stack] ?? Grant(services: [], since: created)
            grant.services = (grant.services + [service.id]).sorted()
            grant.since = min(grant.since, created)
            deployed[stack] = grant
        }
        let unknown: [String] = Set(names).subtracting(deployed.keys).sorted()
        guard unknown.isEmpty else {
            throw Failure.unknown(
                "there is no deployed stack",
                unknown,
                among: deployed.keys.sorted(),
                listing: "deploy the stack with `trivet apply` first"
            )
        }
        return StackLimit(stacks: deployed.filter { names.contains($0.key) }, isReadOnly: isReadOnly)
    }
}
