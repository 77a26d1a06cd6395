/// Recognises a flapping link: a host that becomes unreachable again soon after it has returned.
package struct LinkHistory: Sendable {
    /// How long a link must keep its state to count as stable.
    package static let stablePeriod = Duration.seconds(30)

    private var gone: Set<String> = []
    private var returns: [String: Duration] = [:]

    package init() {}

    /// Returns the host whose link has just flapped, provided that no other host is unreachable.
    package mutating func next(gone current: Set<String>, now: Duration) -> String? {
        let before = gone
        gone = current
        for host in before.subtracting(current) { returns[host] = now }
        guard current.count == 1, let host = current.first, !before.contains(host), let returned = returns[host] else {
            return nil
        }
        return now - returned < Self.stablePeriod ? host : nil
    }
}
