/// A host that upgrades itself at the estate's time. Pure.
/// It does not set Ceph's `noout`, which needs a host with a monitor: Ceph waits ten minutes before it replaces disks.
package enum OwnUpgrade {
    /// What a host asks the Swarm's leader about its own node, which a worker can neither see nor change.
    package struct Order: Sendable, Equatable, Codable {
        package enum Step: Sendable, Equatable, Codable {
            case look
            /// The label of ``HostReboot/Note``; refused while another host is away.
            case begin(String)
            case finish(resuming: Bool)
        }

        package var node: String
        package var step: Step

        package init(node: String, _ step: Step) {
            self.node = node
            self.step = step
        }
    }

    /// The node as the leader sees it after that.
    package struct Node: Sendable, Equatable, Codable {
        package var label: String?
        package var isReady: Bool
        package var drain: HostDrain.Seen

        package init(label: String?, isReady: Bool, drain: HostDrain.Seen) {
            self.label = label
            self.isReady = isReady
            self.drain = drain
        }

        package var note: HostReboot.Note? { label.map(HostReboot.Note.init(label:)) }
    }

    /// Whether it is this host's turn: it has begun, or nobody else has, all others can do without it, and it is the next.
    package static func isTurn(of host: String, in status: EstateStatus, isOpen: Bool) -> Bool {
        let begun = Quorum(hosts: status.hosts).rebooting
        if begun.contains(host) { return true }
        guard isOpen, begun.isEmpty, status.hosts.count == 1 || status.verdict.mayLoseAHost else { return false }
        let behind = status.hosts.filter { $0.updates?.isComplete == false }.map(\.name)
        return HostReboot.order(behind, in: status).first == host
    }
}
