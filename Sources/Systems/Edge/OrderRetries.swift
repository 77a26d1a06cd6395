/// Decides when a changed DNS record is a reason to order a certificate again. Caddy by itself waits up to six hours
/// between attempts. See docs/internals/edge.md, "When DNS changes".
package struct OrderRetries: Sendable {
    private struct Attempt {
        var records: Set<String>
        /// The time of the last retry for this name, or nil if there was none.
        var time: Duration?
    }

    private let ownAddresses: Set<String>
    private var attempts: [String: Attempt] = [:]

    /// - Parameter ownAddresses: the public addresses of the hosts, as far as they are known.
    package init(ownAddresses: [String]) { self.ownAddresses = Set(ownAddresses) }

    /// Forgets the names that have their certificate, or no route.
    package mutating func keep(_ missing: Set<String>) { attempts = attempts.filter { missing.contains($0.key) } }

    /// The records with which a name's last order has failed.
    package func records(of name: String) -> Set<String>? { attempts[name]?.records }

    /// Takes the current records of a name whose order has failed, and returns whether to order again.
    ///
    /// - Parameter now: a monotonic time.
    package mutating func shouldRetry(_ name: String, records: Set<String>, now: Duration) -> Bool {
        let last = attempts[name]
        guard records != last?.records else { return false }
        let leadsHere = !records.isDisjoint(with: ownAddresses)
        guard leadsHere || last != nil && !records.isEmpty else {
            attempts[name] = Attempt(records: records, time: last?.time)
            return false
        }
        // Another address may be a proxy before the hosts. It may also be a CDN whose answers never stop changing, and
        // each retry closes the WebSockets of all routes.
        if let time = last?.time, now - time < .seconds(leadsHere ? 10 : 3600) { return false }
        attempts[name] = Attempt(records: records, time: now)
        return true
    }
}
