import Engines
import Systems

extension Ceph.Status {
    var storage: StorageStatus {
        let server = fileSystem?.ranks?.first
        var status = StorageStatus(engine: "ceph")
        status.monitors = .init(all: monitors?.count ?? 0, working: quorum?.count ?? 0)
        status.quorum = (quorum ?? []).sorted()
        status.disks = .init(all: osds?.count ?? 0, working: osds?.up ?? 0)
        status.usedDisks = osds?.in ?? 0
        status.server = server?.name
        status.serverIsReady = server?.status == .active
        status.standbys = fileSystem?.standbys ?? 0
        status.copies = groups?.copies ?? .init()
        status.pace = groups?.pace
        status.space = groups?.space
        status.warnings = health.otherWarnings(monitor: quorum?.min())
        status.remarks = health.remarks
        return status
    }
}

extension Ceph.PlacementGroups {
    var copies: StorageStatus.Copies {
        func count(_ isMeant: (Set<Substring>) -> Bool) -> Int {
            (states ?? []).filter { isMeant(Set($0.name.split(separator: "+"))) }.reduce(0) { $0 + $1.count }
        }
        let thin: Set<Substring> = ["degraded", "undersized", "inconsistent", "recovery_unfound", "backfill_unfound"]
        var copies = StorageStatus.Copies()
        copies.objects = objects ?? 0
        copies.missing = degraded ?? 0
        copies.missingShare = degradedShare ?? 0
        copies.misplaced = misplaced ?? 0
        copies.lost = unfound ?? 0
        copies.blocked = count { !$0.contains("active") || $0.contains("stale") }
        copies.thin = count { !$0.contains("active") || $0.contains("stale") || !$0.isDisjoint(with: thin) }
        copies.parts = self.count ?? 0
        copies.recovering = count { !$0.isDisjoint(with: ["recovering", "backfilling"]) }
        return copies
    }

    var pace: StorageStatus.Pace? {
        guard let recoveredObjects else { return nil }
        return StorageStatus.Pace(objects: recoveredObjects, bytes: recoveredBytes ?? 0)
    }

    var space: Amount? {
        guard let used, let total, total > 0 else { return nil }
        return Amount(used: used, total: total)
    }
}

extension Ceph.Health {
    /// Health checks that are not shown as warnings. ``StorageStatus`` has its own messages for most of them, and the
    /// rest concern manager modules, which Trivet does not need.
    private static let known: Set<String> = [
        "MON_DOWN", "OSD_DOWN", "OSD_HOST_DOWN", "OSD_ROOT_DOWN", "PG_DEGRADED", "PG_AVAILABILITY", "OBJECT_UNFOUND",
        "OBJECT_MISPLACED", "FS_DEGRADED", "FS_WITH_FAILED_MDS", "MDS_ALL_DOWN", "MDS_INSUFFICIENT_STANDBY",
        "MGR_MODULE_DEPENDENCY", "MGR_MODULE_ERROR",
    ]

    /// Health checks that average over up to 15 minutes, and therefore persist long after a network problem is over.
    private static let transientCodes: Set<String> = ["OSD_SLOW_PING_TIME_BACK", "OSD_SLOW_PING_TIME_FRONT"]

    private struct CodedCheck {
        var code: String
        var check: Check
    }

    private var unmutedChecks: [CodedCheck] {
        (checks ?? [:]).filter { $0.value.muted != true }.sorted { $0.key < $1.key }.map {
            CodedCheck(code: $0.key, check: $0.value)
        }
    }

    /// Returns the Ceph warnings for which Trivet has no message of its own.
    ///
    /// - Parameter monitor: a monitor host, to be named in the suggested commands that unset flags.
    func otherWarnings(monitor: String?) -> [String] {
        unmutedChecks.filter { !Self.known.union(Self.transientCodes).contains($0.code) }.map { entry in
            let own = entry.code == "OSD_FLAGS" ? (entry.check.detail ?? []).map(\.message) : []
            let message = own.isEmpty ? entry.check.summary.message : own.joined(separator: ", ")
            let flags = entry.code == "OSDMAP_FLAGS" ? Self.flags(in: message).map { "unset \($0)" } : []
            let commands = (flags + own.compactMap(Self.unsetting)).map {
                "`trivet host shell \(monitor ?? "HOST") -- ceph osd \($0)`"
            }
            let end = commands.isEmpty ? "" : "; to clear it, run \(commands.joined(separator: ", "))"
            return "Ceph warns: \(message)\(end)"
        }
    }

    /// Notes about recently slow OSD connections, or nil if there are none.
    var remarks: [String]? {
        let all = unmutedChecks.filter { Self.transientCodes.contains($0.code) }.map { entry in
            let network = entry.code.hasSuffix("BACK") ? "between OSDs" : "between OSDs and clients"
            return "Ceph's connections \(network) were slow in the last 15 minutes: \(entry.check.summary.message)"
        }
        return all.isEmpty ? nil : all
    }

    /// Whether individual hosts or OSDs have flags set. Only `ceph health detail` names them.
    var hasHostOrOSDFlags: Bool { unmutedChecks.contains { $0.code == "OSD_FLAGS" } }

    /// Returns the `ceph osd` arguments that clear the flags in a message such as `host merlin has flags noout`.
    private static func unsetting(_ message: String) -> String? {
        let words = message.split(separator: " ")
        guard let place = words.firstIndex(of: "has"), place > 0, let flags = words.last else { return nil }
        return "unset-group \(flags) \(words[place - 1])"
    }

    /// Extracts the flags that were set manually or for a reboot from a message such as `noout,norebalance flag(s)
    /// set`.
    private static func flags(in message: String) -> [Substring] {
        (message.split(separator: " ").first ?? "").split(separator: ",").filter { $0.hasPrefix("no") }
    }

    /// Ceph's own health messages. The detail lines of a check are omitted if there are more than five.
    var details: [String] {
        unmutedChecks.filter { !$0.code.hasPrefix("MGR_MODULE") }.flatMap { entry in
            let lines = (entry.check.detail ?? []).map(\.message)
            return [entry.check.summary.message] + (lines.count > 5 ? [] : lines.map { "  \($0)" })
        }
    }
}
