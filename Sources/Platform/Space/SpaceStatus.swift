package import FoundationEssentials
package import Planning
package import Systems

/// How full one of a host's disks is.
package struct DiskStatus: Sendable, Equatable, Codable {
    /// The mount point or a relevant directory on the disk, such as `/` or `/var/lib/docker`.
    package var path: String
    package var space: Amount
    /// The used and total inodes. It is nil if the file system has no fixed number, or the agent is too old.
    package var inodes: Amount?
    /// The predicted time at which the disk is full, or nil if that is far away or unknown.
    package var fullAt: Date?

    package init(path: String, space: Amount, inodes: Amount? = nil, fullAt: Date? = nil) {
        self.path = path
        self.space = space
        self.inodes = inodes
        self.fullAt = fullAt
    }

    /// The used share of the bytes or of the inodes, whichever is larger.
    package var fullness: Double { max(Self.share(of: space), Self.share(of: inodes)) }

    var isLimitedByInodes: Bool { Self.share(of: inodes) > Self.share(of: space) }

    /// The usage as text, such as `93 % full` or `93 % full (inodes)`.
    package var fullnessText: String { "\(percent) % full\(isLimitedByInodes ? " (inodes)" : "")" }

    private static func share(of amount: Amount?) -> Double {
        guard let amount, amount.total > 0 else { return 0 }
        return Double(amount.used) / Double(amount.total)
    }

    /// The usage in percent. It is rounded down, so that only a full disk shows 100.
    package var percent: Int { Int(fullness * 100) }
}

/// The usage of a host's disks, with the thresholds for cleaning up and for blocking deployments.
package struct SpaceStatus: Sendable, Equatable, Codable {
    package var disks: [DiskStatus]
    package var rules: SpaceRules
    /// The reason why unused images cannot be removed although space is low.
    package var hindrance: String?

    package init(disks: [DiskStatus], rules: SpaceRules = .standard, hindrance: String? = nil) {
        self.disks = disks
        self.rules = rules
        self.hindrance = hindrance
    }

    package var fullest: DiskStatus? { disks.max { $0.fullness < $1.fullness } }

    /// Returns an error if a disk of this host is too full for deployments.
    package func refusal(of host: String) -> Failure? {
        guard let disk = fullest, disk.fullness >= rules.refuseAt else { return nil }
        let kept = hindrance.map { "unused images cannot be removed: \($0)" }
        return Failure(
            .refused,
            "the disk (\(disk.path)) is \(disk.fullnessText), so deployments are blocked",
            host: host,
            words: kept,
            next:
                "find large directories with `du -xh\(disk.isLimitedByInodes ? " --inodes" : "") -d 2 \(disk.path) | sort -h | tail` on the host, free some space, then run the same command again"
        )
    }

    package func health(of host: String) -> SystemHealth? {
        let full = fullest.flatMap { $0.fullness >= 0.98 ? "the disk of \(host) is \($0.fullnessText)" : nil }
        let health = SystemHealth(problems: problems(of: host), notes: notes(of: host), refusal: full)
        return health == SystemHealth() ? nil : health
    }

    private func isNearlyFull(_ disk: DiskStatus) -> Bool { disk.fullness >= min(0.9, rules.refuseAt) }

    /// Returns a message for each disk that is nearly full.
    private func problems(of host: String) -> [String] {
        disks.filter(isNearlyFull).map { disk in
            let what = disk.path == "/" ? "the disk of \(host)" : "the disk of \(host) with \(disk.path)"
            let refused = disk.fullness >= rules.refuseAt ? ": deployments are blocked" : ""
            return "\(what) is \(disk.fullnessText)\(refused)"
        }
    }

    /// Returns early warnings for disks that are filling up. A disk that is already reported as nearly full gets one
    /// only if there is a forecast of when it will be full.
    private func notes(of host: String) -> [String] {
        disks.filter { ($0.fullness >= rules.tidyAt && !isNearlyFull($0)) || $0.fullAt != nil }.map { disk in
            let left = disk.fullAt.map { "; at the current rate it will be full on \(DayFormat.day($0))" } ?? ""
            return "the disk \(disk.path) of \(host) is \(disk.fullnessText)\(left)"
        }
    }
}

/// Formats a date as `2026-12-31`.
package enum DayFormat {
    package static func day(_ date: Date) -> String { String(date.ISO8601Format().prefix(10)) }
}

extension StorageStatus {
    /// The usage in bytes at which Ceph stops accepting writes.
    package var limit: Int? { space.map { Int(Double($0.total) * CephSettings.ratios.full) } }
}
