/// Whether this host leaves the others because it does not see one of them that they see. Pure.
///
/// The engines know hosts that are there and hosts that are gone. Where two do not see each other and the rest sees both, leaders
/// change all the time, disks are called down and up again, and writes wait for as long as that lasts. Without one of the two
/// all are whole, so the later by name isolates itself, and the others do what they do when a host is cut off.
/// Settings of each engine would leave them disagreeing about who is gone.
/// See docs/internals/swarm.md, "Two hosts that cannot reach each other".
package struct Isolation: Sendable, Equatable {
    package struct Seen: Sendable, Equatable {
        /// Hosts of which not even the kernel answers this one.
        package var unseen: Set<String>
        /// What those say who answer.
        package var others: [String: Neighbourhood]
        /// Of the whole estate.
        package var hosts: Int

        package init(unseen: Set<String>, others: [String: Neighbourhood], hosts: Int) {
            self.unseen = unseen
            self.others = others
            self.hosts = hosts
        }
    }

    /// So many looks in a row must say the same: hosts that come back are not seen by all at once.
    private static let certainty = 3
    /// Whom the others see and this host does not; nil while it stays with them.
    package private(set) var cause: String?
    private var contrary = 0

    package init() {}

    package mutating func next(_ seen: Seen, on host: String) {
        guard !seen.unseen.isEmpty else {
            self = Isolation()
            return
        }
        let found = seen.unseen.sorted().first { $0 < host && Self.goOn(with: $0, without: host, seen) }
        contrary = (found == nil) == (cause == nil) ? 0 : contrary + 1
        guard contrary >= Self.certainty else { return }
        cause = found
        contrary = 0
    }

    /// Whether the other one and those that see it are a majority, each of which sees one.
    private static func goOn(with other: String, without host: String, _ seen: Seen) -> Bool {
        let whole = seen.others.values.filter { neighbourhood in
            let missing = neighbourhood.silent.union([host])
            return !neighbourhood.silent.contains(other) && (seen.hosts - missing.count) * 2 > seen.hosts
        }
        return (whole.count + 1) * 2 > seen.hosts
    }
}
