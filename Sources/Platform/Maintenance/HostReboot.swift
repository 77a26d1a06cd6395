package import EngineTypes
import FoundationEssentials
package import Planning
package import Systems

/// Decides the next step of draining and rebooting or upgrading a host. It performs no I/O.
///
/// For the duration of the drain, a label on the host's Swarm node records the boot ID from before the reboot. Any
/// machine can therefore continue an interrupted reboot.
/// See docs/internals/swarm.md, "Drain, reboot and upgrade".
package enum HostReboot {
    package static let label = "trivet.reboot"

    /// The content of the `trivet.reboot` node label, which marks a reboot in progress.
    package struct Note: Sendable, Equatable {
        /// The host's boot ID before the reboot.
        package var boot: String
        /// Whether the host was already drained, and must therefore stay drained afterwards.
        package var staysDrained = false
        /// Whether the host upgrades its packages first, and reboots only if they require it.
        package var upgrades = false
        /// Whether the host's own agent drives the reboot, rather than an operator's command.
        package var isAgentDriven = false

        package var text: String {
            boot + (staysDrained ? "+drained" : "") + (upgrades ? "+upgrade" : "") + (isAgentDriven ? "+own" : "")
        }
    }

    package enum Step: Sendable, Equatable {
        /// Drain the host, and record its current boot ID in the node label.
        case begin(Note)
        /// Query APT for pending updates.
        case look
        /// Download the package updates before the drain, while the host still runs its services.
        case download
        /// Set Ceph's `noout` flag for the host, so that its data is not replicated elsewhere.
        case hold
        case upgrade
        case reboot
        case release
        /// Remove the node label, and end the drain if `resuming` is true. This is the last step.
        case finish(resuming: Bool)
        /// Wait for the described condition.
        case wait(String)
    }

    package struct ObservedState: Sendable, Equatable {
        package var note: Note?
        /// The host's current boot ID, or nil while it does not respond.
        package var boot: String?
        package var drain: HostDrain.ObservedState
        /// Whether the Swarm reports the host's node as ready.
        package var isReady: Bool
        /// The parts of the host that are not back yet, such as its agent or its CephFS mount.
        package var lacks: [String]
        /// The state of the host's Ceph daemons. It is nil if the estate has no Ceph, or Ceph cannot be queried.
        package var ceph: HostCephState?
        /// The pending package updates, or nil until APT has been queried.
        package var updates: PackageUpdates?
        /// Whether an upgrade has yet to fetch its packages.
        package var needsDownload = false
        /// Whether the estate has no other host, so that a drain stops all services.
        package var isAlone = false

        package init(
            note: Note? = nil,
            boot: String? = nil,
            drain: HostDrain.ObservedState,
            isReady: Bool = true,
            lacks: [String] = [],
            ceph: HostCephState? = nil,
            updates: PackageUpdates? = nil
        ) {
            self.note = note
            self.boot = boot
            self.drain = drain
            self.isReady = isReady
            self.lacks = lacks
            self.ceph = ceph
            self.updates = updates
        }
    }

    /// Returns the next step of a host's reboot or upgrade, given its observed state.
    ///
    /// - Parameters:
    ///   - hasCeph: whether the estate stores its volumes on Ceph.
    ///   - followsServices: whether the host's tasks must run elsewhere before it reboots.
    ///   - upgrades: whether to upgrade the host's packages.
    package static func next(_ seen: ObservedState, hasCeph: Bool, followsServices: Bool = true, upgrades: Bool = false)
        -> Step
    {
        guard let boot = seen.boot else { return .wait("the host to respond") }
        guard var note = seen.note else {
            if upgrades, let step = beforeDrain(seen) { return step }
            return .begin(Note(boot: boot, staysDrained: seen.drain.isDrained, upgrades: upgrades))
        }
        if upgrades, !note.upgrades {
            note.upgrades = true
            return .begin(note)
        }
        if hasCeph, seen.ceph == nil { return .wait("Ceph's monitors to reach a quorum") }
        guard boot != note.boot else { return stepBeforeReboot(seen, note, followsServices) }
        guard note.upgrades else { return stepAfterReboot(seen, note) }
        guard let updates = seen.updates else { return .look }
        guard updates.isInstalled else {
            // Record the new boot ID, because the host restarted before its packages were installed (for example after
            // a power failure), and that must not count as the planned reboot.
            note.boot = boot
            return .begin(note)
        }
        return stepAfterReboot(seen, note)
    }

    /// Returns the next upgrade step that can run before the host is drained. In a single-host estate a drain stops all
    /// services, so it happens only for a reboot or for packages that restart Docker or the database.
    private static func beforeDrain(_ seen: ObservedState) -> Step? {
        if seen.needsDownload { return .download }
        guard seen.isAlone else { return nil }
        guard let updates = seen.updates else { return .look }
        if updates.isComplete { return .finish(resuming: false) }
        return updates.isInstalled || updates.disturbsServices ? nil : .upgrade
    }

    private static func stepBeforeReboot(_ seen: ObservedState, _ note: Note, _ followsServices: Bool) -> Step {
        var drain = seen.drain
        if !followsServices { drain.short = [] }
        switch HostDrain.next(drain) {
        // The node was reactivated but still has the reboot label, so drain it again.
        case .drain: return .begin(Note(boot: note.boot, upgrades: note.upgrades))
        case .wait(let what): return .wait(what)
        case .done: break
        }
        if note.upgrades {
            guard let updates = seen.updates else { return .look }
            if updates.isComplete { return stepAfterReboot(seen, note) }
        }
        if let ceph = seen.ceph, ceph.hasDisks, !ceph.isHeld { return .hold }
        return note.upgrades && seen.updates?.isInstalled == false ? .upgrade : .reboot
    }

    private static func stepAfterReboot(_ seen: ObservedState, _ note: Note) -> Step {
        guard seen.isReady else { return .wait("the Swarm to report the host as ready") }
        if let ceph = seen.ceph {
            if !ceph.missing.isEmpty { return .wait(ceph.missing.joined(separator: ", ")) }
            if ceph.isHeld { return .release }
            if !ceph.recovering.isEmpty { return .wait(ceph.recovering.joined(separator: ", ")) }
        }
        guard seen.lacks.isEmpty else { return .wait(seen.lacks.joined(separator: ", ")) }
        return .finish(resuming: !note.staysDrained)
    }
}

extension HostReboot.Note {
    package init(label: String) {
        let words = label.split(separator: "+")
        self.init(
            boot: words.first.map(String.init) ?? "",
            staysDrained: words.contains("drained"),
            upgrades: words.contains("upgrade"),
            isAgentDriven: words.contains("own")
        )
    }
}

/// The shell commands that carry out a reboot.
extension HostReboot {
    /// Prints the host's boot ID.
    package static let boot = Command("cat", ["/proc/sys/kernel/random/boot_id"], timeout: 10)
    package static let reboot = Command("systemctl", ["reboot"], timeout: 20)

    /// Parses the node's reboot label. Returns nil if the node has none.
    package static func note(of node: Docker.Node) -> Note? { node.spec?.labels?[label].map(Note.init(label:)) }

    package static func begin(_ note: Note, node: String) -> Command {
        let change = ["--label-add", "\(label)=\(note.text)", "--availability", "drain"]
        return Command("docker", ["node", "update"] + change + [node], timeout: 30)
    }

    package static func finish(node: String, resuming: Bool) -> Command {
        let change = ["--label-rm", label] + (resuming ? ["--availability", "active"] : [])
        return Command("docker", ["node", "update"] + change + [node], timeout: 30)
    }
}

/// The state of one host's Ceph daemons, and of the cluster's recovery.
package struct HostCephState: Sendable, Equatable {
    package var hasDisks: Bool
    /// Whether Ceph's `noout` flag is set for the host.
    package var isHeld = false
    /// The host's Ceph daemons that are still down.
    package var missing: [String] = []
    /// Descriptions of the recovery work that Ceph has not finished.
    package var recovering: [String] = []
    /// Whether the host's Ceph daemons are up and Ceph's recovery is making progress. While that is true, the wait for
    /// recovery does not time out.
    package var isProgressing = false

    /// Builds the request that sets or clears `noout` for a host. The flag keeps Ceph from replicating the host's data
    /// elsewhere while it is down.
    package static func holding(_ host: String, _ isHeld: Bool) -> CephRequest {
        CephRequest("osd \(isHeld ? "set" : "unset")-group", ["flags": .text("noout"), "who": .list([host])])
    }
}

extension HostCephState {
    package init(of host: String, in cluster: CephCluster) {
        let disks = cluster.osds.filter { $0.value.host == host }
        let down = disks.filter { !$0.value.isUp && $0.value.isIn }.keys.sorted().map { "osd.\($0)" }
        let isAway = cluster.monitors[host] != nil && !cluster.quorum.contains(host)
        let unclean = cluster.groups - cluster.cleanGroups
        let files = cluster.fileSystems[CephNames.fileSystem]
        self.init(
            hasDisks: !disks.isEmpty,
            isHeld: cluster.held.contains(host),
            missing: (isAway ? ["its Ceph monitor"] : []) + down,
            recovering: (unclean > 0 ? ["\(unclean) of \(cluster.groups) placement groups to become clean"] : [])
                + (files.map { $0.isActive } ?? true ? [] : ["a metadata server"])
        )
        isProgressing = missing.isEmpty && !recovering.isEmpty && cluster.isProgressing
    }
}
