import Escaping
import Estate

/// Computes the rules to store before and after the stacks are deployed.
struct RulesGoal: Sendable {
    var rules: EdgeRules
    /// The Swarm service behind each route of the estate's stacks.
    var services: [String: String]
    /// The single stack that is being deployed. Other routes then only gain the guards that they inherit from it.
    var stack: String?
    var unpublished: Set<String> = []

    /// Returns the rules for the time after a successful deployment.
    func afterDeployment(over stored: StoredRules) -> StoredRules {
        var next = stored
        next.unpublished = unpublished.isEmpty ? nil : unpublished.sorted()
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
        } else {
            addInheritedGuards(to: &next)
        }
        return next
    }

    private func addInheritedGuards(to next: inout StoredRules) {
        let own: [String] = rules.routes.keys.filter { isSelected(services[$0]) }
        for (route, wanted) in rules.routes where wanted.isGuarded && !isSelected(services[route]) {
            // A redirect or an outside target that is not stored is not served either.
            guard wanted.needsService || next.rules.routes[route] != nil else { continue }
            var options = next.rules.options(of: route)
            for parent in own where RouteKey(parent).covers(RouteKey(route)) {
                let above = rules.options(of: parent)
                if above.allow != nil, above.allow == wanted.allow { options.allow = wanted.allow }
                guard above.login != nil, above.login == wanted.login else { continue }
                options.login = wanted.login
                options.isUnpublished = wanted.isUnpublished
                options.openPaths = wanted.openPaths
            }
            guard options.isGuarded else { continue }
            if next.rules.routes[route] == nil { next.services[route] = services[route] }
            next.rules.routes[route] = options
        }
    }

    /// Returns the rules for the time of the deployment. They have the new guards and still have the old ones.
    func beforeDeployment(over stored: StoredRules) -> StoredRules {
        var next = afterDeployment(over: stored)
        let closed = unpublished.union(stored.unpublished ?? [])
        next.unpublished = closed.isEmpty ? nil : closed.sorted()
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
