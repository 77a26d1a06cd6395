package import Estate
package import Planning

/// Keeps the routes' DNS records at the estate's DNS provider, if the estate file asks for that.
package enum DNSSystem: System {
    package static let name = SystemName("dns")

    package static func clusterStep(in design: Design) -> (any ClusterStep)? {
        // Visitors must not be sent to services that have not been deployed, as during a recovery.
        guard !design.selection.skip.contains(StacksSystem.name) else { return nil }
        guard let hosts = HostRecords(design), let provider = design.services.dnsProvider else { return nil }
        let estate = design.estate
        let goal = RecordGoal(
            estate: estate.name,
            hosts: hosts,
            names: estate.routeNames.filter { !estate.edge.internalNames.contains($0) && !Route.isLocalhost($0) },
            only: design.namesOfSingleStack,
            takesOver: design.takesOver,
            adoptedNames: estate.adoptedNames
        )
        return RecordStep(goal: goal, provider: provider)
    }

    package static func resources(for host: Host, in design: Design) -> [Resource] { [] }
}

struct RecordGoal: Sendable {
    var estate: String
    var hosts: HostRecords
    var names: [String]
    /// Limits the changes to these names when a single stack is deployed.
    var only: Set<String>?
    /// Whether records that Trivet did not create may be replaced.
    var takesOver = false
    /// The names of each stack that was adopted from an old server.
    var adoptedNames: [String: [String]] = [:]
}

package enum DNSAPI {
    /// Lists the hosts that can serve visitors, as far as this agent knows.
    package static let serving = AgentRoute<NoContent, [String]>(.get, "/v1/dns/serving")
}
