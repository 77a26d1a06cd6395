package import Estate

/// Identifies a resource on its host by kind and name, such as `file /etc/docker/daemon.json`.
package struct ResourceID: Sendable, Hashable, Codable, Comparable, CustomStringConvertible {
    package var kind: String
    package var name: String

    package init(kind: String, name: String) {
        self.kind = kind
        self.name = name
    }

    package var description: String { "\(kind) \(name)" }

    package static func < (left: Self, right: Self) -> Bool { left.description < right.description }
}

/// One piece of a host's desired state, such as a file or a package.
///
/// This module holds the value and its pure comparison. The matching file in `Hosts/Resources` observes and applies it.
package protocol ResourceValue: Codable, Sendable, Equatable {
    /// The resource's current state, as read on the host.
    associatedtype Observed: Codable, Sendable

    static var kind: String { get }
    var name: String { get }
    /// Whether the resource is removed once the estate no longer needs it. This is never true for application data.
    var isRetirable: Bool { get }

    /// Returns the change from `observed` to the desired state, or nil if they already match.
    func change(from observed: Observed, in context: PlanContext) -> Change?
}

extension ResourceValue {
    package var id: ResourceID { ResourceID(kind: Self.kind, name: name) }
    package var isRetirable: Bool { false }
}

/// The changes planned so far for a host, so that later resources can react to them.
package struct PlanContext: Sendable, Equatable {
    /// The earlier resources whose content the plan changes.
    package var changing: Set<ResourceID> = []

    package init() {}
}

/// A resource of any kind, in a form that can be encoded and sent to a host.
package enum Resource: Sendable, Equatable, Codable {
    case address(ServiceAddress)
    case block(TextBlock)
    case certificate(Certificate)
    case directory(Directory)
    case file(File)
    case firewall(Firewall)
    case modules(KernelModules)
    case mount(Mount)
    case packages(Packages)
    case program(Program)
    case repository(Repository)
    case retired(Retired)
    case sshLogins(SSHLogins)
    case stack(Stack)
    case sysctl(Sysctl)
    case timeZone(HostTimeZone)
    case unit(Unit)
    case user(User)

    package var value: any ResourceValue {
        switch self {
        case .address(let value): value
        case .block(let value): value
        case .certificate(let value): value
        case .directory(let value): value
        case .file(let value): value
        case .firewall(let value): value
        case .modules(let value): value
        case .mount(let value): value
        case .packages(let value): value
        case .program(let value): value
        case .repository(let value): value
        case .retired(let value): value
        case .sshLogins(let value): value
        case .stack(let value): value
        case .sysctl(let value): value
        case .timeZone(let value): value
        case .unit(let value): value
        case .user(let value): value
        }
    }

    package var id: ResourceID { value.id }
}
