package import Planning

/// The host-side implementation of a resource. `observe` only reads, and `apply` must be safe to interrupt and repeat.
package protocol HostResource: ResourceValue {
    func observe() async throws -> Observed
    func apply(_ change: Change, report: @escaping Reporter) async throws
}

extension Resource {
    /// The wrapped value, as a resource that can be observed and applied on this host.
    package var onHost: any HostResource {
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
}
