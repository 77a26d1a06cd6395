/// The rules for a host that upgrades its own packages during the maintenance window.
///
/// Such an upgrade does not set Ceph's `noout` flag, because only hosts with a Ceph monitor can set it. Even without
/// the flag, Ceph waits ten minutes before it re-replicates a missing host's data.
package enum SelfUpgrade {
    /// A host's request to the Swarm leader about its own node, because a worker can neither inspect nor change nodes.
    package struct NodeRequest: Sendable, Equatable, Codable {
        package enum Step: Sendable, Equatable, Codable {
            case look
            /// Drain the node and set this reboot label. The leader refuses while another host is out of service.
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

    /// The state of the host's Swarm node after the leader has handled a request.
    package struct Node: Sendable, Equatable, Codable {
        package var label: String?
        package var isReady: Bool
        package var drain: HostDrain.ObservedState

        package init(label: String?, isReady: Bool, drain: HostDrain.ObservedState) {
            self.label = label
            self.isReady = isReady
            self.drain = drain
        }

        package var note: HostReboot.Note? { label.map(HostReboot.Note.init(label:)) }
    }

    /// Whether the host may upgrade now. A host that has started may always continue. Otherwise it must be next in
    /// line, no other host may be rebooting, and an estate with several hosts must be fault-tolerant.
    package static func isTurn(of host: String, in status: EstateStatus, isOpen: Bool) -> Bool {
        let begun = Quorum(hosts: status.hosts).rebooting
        if begun.contains(host) { return true }
        guard isOpen, begun.isEmpty, status.hosts.count == 1 || status.verdict.mayLoseAHost else { return false }
        let behind = status.hosts.filter { $0.updates?.isComplete == false }.map(\.name)
        return HostReboot.order(behind, in: status).first == host
    }
}
