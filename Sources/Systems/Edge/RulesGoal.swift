import Escaping
import Estate

/// Computes the rules to store before and after the stacks are deployed.
struct RulesGoal: Sendable {
    var rules: EdgeRules
    /// The Swarm service behind each route of the estate's stacks.
    var services: [String: String]
    /// The single stack that is being deployed. The rules of other routes are then left as they are.
    var stack: String?

    /// Returns the rules for the time after a successful deployment.
    func afterDeployment(over stored: StoredRules) -> StoredRules {
        var next = stored
        let routes = Set(stored.rules.routes.keys).union(rules.routes.keys).union(services.keys)
        for route in routes where isSelected(services[route]) || isSelected(stored.services[route]) {
            if let former = stored.services[route], former != services[route] {
                next.retired[former, default: [:]][route] = stored.rules.routes[route]
            }
            if let service = services[route] { next.retired[service]?[route] = nil }
            let options = rules.routes[route]
            next.rules.routes[route] = options
            next.services[route] = options == nil ? nil : services[route]
            for name in options?.login ?? [] { next.rules.groups[name] = rules.groups[name] }
        }
        next.retired = next.retired.filter { !$0.value.isEmpty }
        if stack == nil {
            next.rules.groups = rules.groups
            next.rules.page = rules.page
        }
        return next
    }

    /// Returns the rules for the time of the deployment. They have the new guards and still have the old ones.
    func beforeDeployment(over stored: StoredRules) -> StoredRules {
        var next = afterDeployment(over: stored)
        for (route, former) in stored.services {
            let old = stored.rules.options(of: route)
            guard old.isGuarded, isSelected(former) || isSelected(services[route]) else { continue }
            if let service = services[route] {
                next.rules.routes[route] = next.rules.options(of: route).addingMissingGuards(of: old)
                next.services[route] = service
            } else if next.rules.routes[route] == nil {
                next.rules.routes[route] = old
                next.services[route] = former
                next.retired[former]?[route] = nil
            }
        }
        next.retired = next.retired.filter { !$0.value.isEmpty }
        return next
    }

    private func isSelected(_ service: String?) -> Bool {
        guard let stack else { return true }
        return service?.hasBytePrefix("\(stack)_") ?? false
    }
}

extension StackSpec {
    /// The Swarm service behind each of the stack's routes.
    package var servicesByRoute: [String: String] {
        var services: [String: String] = [:]
        for route in routes { services[route.key.description] = "\(name)_\(route.service)" }
        return services
    }
}
