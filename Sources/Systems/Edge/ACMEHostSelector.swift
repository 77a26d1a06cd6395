import Escaping

/// Chooses the host that obtains ACME certificates: the first in name order, skipping hosts that have been unreachable
/// for ten minutes.
///
/// Every host has all certificates, so a newly chosen host does not request those that are still valid.
/// See docs/internals/edge.md, "Certificates".
package struct ACMEHostSelector: Sendable, Equatable {
    /// The time for which the chosen host may be unreachable before another takes over. It allows for a reboot.
    package static let defaultDelay = Duration.seconds(600)

    private var silentSince: [String: Duration] = [:]
    private let delay: Duration

    package init(takeoverDelay: Duration? = nil) { delay = takeoverDelay ?? Self.defaultDelay }

    /// Returns the host that should obtain certificates. `now` is a monotonic time.
    package mutating func next(hosts: [String], silent: Set<String>, now: Duration) -> String? {
        silentSince = silentSince.filter { silent.contains($0.key) }
        for host in silent where silentSince[host] == nil { silentSince[host] = now }
        let sorted = hosts.sorted()
        return sorted.first { host in silentSince[host].map { now - $0 < delay } ?? true } ?? sorted.first
    }
}

extension IngressSettings.ACME {
    /// The subdirectory of `certificates` in which Caddy stores the certificates from this ACME server.
    package var storeName: String {
        let address = directory.splitBytes(at: "/", keepingEmpty: true).dropFirst(2)
        let parts = address.filter { !$0.isEmpty }.joined(separator: "-")
        return String(parts.lowercased().map { $0 == ":" ? "-" : $0 })
    }
}
