package import EngineTypes
import FoundationEssentials
package import Planning
package import Systems

/// Reboots a host, or upgrades it, without anybody missing it. Pure: what was seen goes in, the next step comes out. It looks at what is:
/// a label on the host's node in the Swarm, written with the drain and gone with its end, says from which start of the host
/// it is to be taken away. So a reboot that was interrupted anywhere is gone on with by asking again, from any machine.
/// See docs/internals/swarm.md, "Drain, reboot and upgrade".
package enum HostReboot {
    package static let label = "trivet.reboot"

    /// What the label says.
    package struct Note: Sendable, Equatable {
        /// The start of the host that is to end.
        package var boot: String
        /// Somebody had drained it before, and it stays so.
        package var staysDrained: Bool
        /// It gets Debian's newest packages first, and reboots only if they ask for it.
        package var upgrades: Bool
        /// Its own agent goes on with it, and no command.
        package var isItsOwn: Bool

        package init(boot: String, staysDrained: Bool = false, upgrades: Bool = false, isItsOwn: Bool = false) {
            self.boot = boot
            self.staysDrained = staysDrained
            self.upgrades = upgrades
            self.isItsOwn = isItsOwn
        }

        package init(label: String) {
            let words = label.split(separator: "+")
            self.init(
                boot: words.first.map(String.init) ?? "",
                staysDrained: words.contains("drained"),
                upgrades: words.contains("upgrade"),
                isItsOwn: words.contains("own")
            )
        }

        package var text: String {
            boot + (staysDrained ? "+drained" : "") + (upgrades ? "+upgrade" : "") + (isItsOwn ? "+own" : "")
        }
    }

    package enum Step: Sendable, Equatable {
        /// Drain it, and note which start of it is to end.
        case begin(Note)
        /// Ask APT what waits.
        case look
        /// Fetch the packages while the host still serves.
        case download
        /// Tell Ceph that its disks come back.
        case hold
        case upgrade
        case reboot
        case release
        /// The last one: the note goes, and with it the drain.
        case finish(resuming: Bool)
        /// For what, in words.
        case wait(String)
    }

    package struct Seen: Sendable, Equatable {
        package var note: Note?
        /// Nil while it does not answer.
        package var boot: String?
        package var drain: HostDrain.Seen
        /// Whether the Swarm calls it ready.
        package var isReady: Bool
        /// What of the host is not back yet, such as its agent or its files.
        package var lacks: [String]
        /// Nil without Ceph, and while nobody can speak for it.
        package var ceph: HostCephState?
        /// Nil until APT was asked.
        package var updates: PackageUpdates?
        /// Whether an upgrade has yet to fetch its packages.
        package var needsDownload = false
        /// Whether the estate has no other host, so that a drain stops all services.
        package var isAlone = false

        package init(
            note: Note? = nil,
            boot: String? = nil,
            drain: HostDrain.Seen,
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

    /// - Parameters:
    ///   - hasCeph: whether the estate keeps its files on Ceph.
    ///   - followsServices: whether what ran there must run elsewhere before the host goes.
    ///   - upgrades: whether it gets Debian's newest packages.
    package static func next(_ seen: Seen, hasCeph: Bool, followsServices: Bool = true, upgrades: Bool = false) -> Step
    {
        guard let boot = seen.boot else { return .wait("it to answer") }
        guard var note = seen.note else {
            if upgrades, let step = beforeDrain(seen) { return step }
            return .begin(Note(boot: boot, staysDrained: seen.drain.isDrained, upgrades: upgrades))
        }
        if upgrades, !note.upgrades {
            note.upgrades = true
            return .begin(note)
        }
        if hasCeph, seen.ceph == nil { return .wait("Ceph's monitors to agree") }
        guard boot != note.boot else { return leaving(seen, note, followsServices) }
        guard note.upgrades else { return back(seen, note) }
        guard let updates = seen.updates else { return .look }
        guard updates.isInstalled else {
            // It was cut off in the middle, such as by a loss of power.
            note.boot = boot
            return .begin(note)
        }
        return back(seen, note)
    }

    /// The part of an upgrade that happens while the host serves. A single host is drained only for packages that disturb its
    /// services, and for a reboot.
    private static func beforeDrain(_ seen: Seen) -> Step? {
        if seen.needsDownload { return .download }
        guard seen.isAlone else { return nil }
        guard let updates = seen.updates else { return .look }
        if updates.isComplete { return .finish(resuming: false) }
        return updates.isInstalled || updates.disturbsServices ? nil : .upgrade
    }

    private static func leaving(_ seen: Seen, _ note: Note, _ followsServices: Bool) -> Step {
        var drain = seen.drain
        if !followsServices { drain.short = [] }
        switch HostDrain.next(drain) {
        // Somebody has resumed it meanwhile; the note stands, so it is drained again.
        case .drain: return .begin(Note(boot: note.boot, upgrades: note.upgrades))
        case .wait(let what): return .wait(what)
        case .done: break
        }
        if note.upgrades {
            guard let updates = seen.updates else { return .look }
            if updates.isComplete { return back(seen, note) }
        }
        if let ceph = seen.ceph, ceph.hasDisks, !ceph.isHeld { return .hold }
        return note.upgrades && seen.updates?.isInstalled == false ? .upgrade : .reboot
    }

    private static func back(_ seen: Seen, _ note: Note) -> Step {
        guard seen.isReady else { return .wait("the Swarm to call it ready") }
        if let ceph = seen.ceph {
            if !ceph.missing.isEmpty { return .wait(ceph.missing.joined(separator: ", ")) }
            if ceph.isHeld { return .release }
            if !ceph.recovering.isEmpty { return .wait(ceph.recovering.joined(separator: ", ")) }
        }
        guard seen.lacks.isEmpty else { return .wait(seen.lacks.joined(separator: ", ")) }
        return .finish(resuming: !note.staysDrained)
    }
}

/// The commands.
extension HostReboot {
    /// Prints which start of the host it is.
    package static let boot = Command("cat", ["/proc/sys/kernel/random/boot_id"], timeout: 10)
    package static let reboot = Command("systemctl", ["reboot"], timeout: 20)

    /// - Returns: nil where the label is not.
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

/// What Ceph says of one host's daemons, and of the whole.
package struct HostCephState: Sendable, Equatable {
    package var hasDisks: Bool
    /// Whether Ceph was told not to replace its disks.
    package var isHeld: Bool
    /// Its daemons that are not back.
    package var missing: [String]
    /// What Ceph still works on.
    package var recovering: [String]
    /// Whether the host's daemons are back and the recovery advances, so that it may take as long as it needs.
    package var isProgressing = false

    package init(hasDisks: Bool, isHeld: Bool = false, missing: [String] = [], recovering: [String] = []) {
        self.hasDisks = hasDisks
        self.isHeld = isHeld
        self.missing = missing
        self.recovering = recovering
    }

    package init(of host: String, in cluster: CephCluster) {
        let disks = cluster.osds.filter { $0.value.host == host }
        let down = disks.filter { !$0.value.isUp && $0.value.isIn }.keys.sorted().map { "osd.\($0)" }
        let isAway = cluster.monitors[host] != nil && !cluster.quorum.contains(host)
        let unclean = cluster.groups - cluster.cleanGroups
        let files = cluster.fileSystems[CephNames.fileSystem]
        self.init(
            hasDisks: !disks.isEmpty,
            isHeld: cluster.held.contains(host),
            missing: (isAway ? ["its monitor"] : []) + down,
            recovering: (unclean > 0 ? ["\(unclean) of \(cluster.groups) placement groups to be whole"] : [])
                + (files.map { $0.isActive } ?? true ? [] : ["a metadata server"])
        )
        isProgressing = missing.isEmpty && !recovering.isEmpty && cluster.isProgressing
    }

    /// Whether Ceph starts to make the copies of its disks again while it is away.
    package static func holding(_ host: String, _ isHeld: Bool) -> CephOrder {
        CephOrder("osd \(isHeld ? "set" : "unset")-group", ["flags": .text("noout"), "who": .list([host])])
    }
}
