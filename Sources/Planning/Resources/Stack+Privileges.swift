package import Estate

/// A privilege that a service gains or loses with a deployment.
package struct PrivilegeChange: Sendable, Equatable, Codable, CustomStringConvertible {
    package var service: String
    package var privilege: Privilege
    package var isGained: Bool

    package var description: String { "\(service) \(isGained ? "gains" : "loses") a privilege: \(privilege)".visible }
}

extension Stack {
    func privilegeChanges(from observed: Observed) -> [PrivilegeChange] {
        (services.map(\.name) + observed.services.map(\.name)).unique.flatMap { name in
            let wanted = services.first { $0.name == name }?.privileges ?? []
            let held = observed.services.first { $0.name == name }?.privileges ?? []
            let kept = Set(wanted).intersection(held)
            let gained = wanted.map { PrivilegeChange(service: name, privilege: $0, isGained: true) }
            let lost = held.map { PrivilegeChange(service: name, privilege: $0, isGained: false) }
            return (gained + lost).filter { !kept.contains($0.privilege) }
        }
    }
}
