package import EngineTypes
import Escaping
import Estate
import FoundationEssentials
import Planning

/// The routes' rules as the Swarm stores them. Each change creates a config with the next number.
package struct StoredRules: Sendable, Equatable, Codable {
    /// The newest stored rules. An estate that never had rules has the number 0.
    package struct Revision: Sendable, Equatable {
        package var number = 0
        package var content = StoredRules()
        /// The names of all configs that exist, including those that an interrupted change has left behind.
        var configs: [String] = []
    }

    package static let configPrefix = "trivet_edge_rules_"
    static let label = "trivet.edge-rules"

    var rules = EdgeRules()
    /// The Swarm service behind each route of `rules` that has one.
    var services: [String: String] = [:]
    /// The last options of the routes that a service has lost, by service and route. A rollback can bring these back.
    var retired: [String: [String: RouteOptions]] = [:]
    /// The sorted names of the stacks that are closed to strangers, or nil if there are none.
    package internal(set) var unpublished: [String]?

    /// Returns the rules for the routes that the services' labels have, whether or not the estate file has them.
    func effectiveRules(for routes: [RoutingTable.Route]) -> EdgeRules {
        var effective = rules
        for route in routes {
            guard let former = retired[route.service]?[route.host] else { continue }
            effective.routes[route.host] = former.withGuards(of: rules.options(of: route.host))
        }
        // A route that the rules do not describe must not open a part of a guarded route. Shorter paths come first.
        for route in routes where rules.routes[route.host] == nil {
            let key = route.key
            let keys: [RouteKey] = effective.routes.keys.map { RouteKey($0) }
            let above: [RouteKey] = keys.filter { $0 != key && $0.name == key.name && $0.covers(key) }
            guard let nearest = above.min(by: RouteKey.precedes) else { continue }
            let inherited = effective.options(of: nearest.description)
            guard inherited.isGuarded else { continue }
            effective.routes[route.host] = effective.options(of: route.host).addingMissingGuards(of: inherited)
        }
        return effective
    }

    package static func read(from docker: some Docker.SwarmSource) async throws -> Revision {
        let configs: [JSONValue] = try await docker.get("/configs", query: docker.filters(["label": [label]]))
        var revision = Revision()
        var encoded = ""
        for config in configs {
            let spec: JSONValue = config["Spec"]
            guard let name = spec["Name"].text, let number = UInt32(name.trimmingBytePrefix(configPrefix)) else {
                continue
            }
            revision.configs.append(name)
            guard Int(number) > revision.number else { continue }
            revision.number = Int(number)
            encoded = spec["Data"].text ?? ""
        }
        guard revision.number > 0 else { return revision }
        guard let data = Data(base64Encoded: encoded),
            let content = try? JSONDecoder().decode(StoredRules.self, from: data)
        else {
            let name = "\(configPrefix)\(revision.number)"
            throw Failure(
                .failed,
                "the Swarm config \(name) is damaged",
                next: "run `docker config rm \(name)` on a manager, then `trivet apply`"
            )
        }
        revision.content = content
        return revision
    }
}

extension RouteOptions {
    /// Returns the options with each guard that `other` has in place of their own.
    fileprivate func withGuards(of other: RouteOptions) -> RouteOptions {
        var options = self
        if other.allow != nil { options.allow = other.allow }
        if other.login != nil {
            options.login = other.login
            options.isUnpublished = other.isUnpublished
            options.openPaths = other.openPaths
        }
        return options
    }

    func addingMissingGuards(of other: RouteOptions) -> RouteOptions { withGuards(of: other).withGuards(of: self) }
}

/// The numbers of the stored rules that one host uses.
package struct RulesProgress: Sendable, Equatable, Codable {
    /// Agents that cannot enforce rules do not have this endpoint.
    package static let endpoint = AgentRoute<NoContent, RulesProgress>(.get, "/v1/edge/rules")

    var inAgent: Int
    var inCaddy: Int

    package init(inAgent: Int, inCaddy: Int) {
        self.inAgent = inAgent
        self.inCaddy = inCaddy
    }
}
