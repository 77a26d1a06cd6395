package import FoundationEssentials
package import Planning
package import Systems

/// How full one of a host's disks is.
package struct DiskStatus: Sendable, Equatable, Codable {
    /// Where it is mounted, or the directory on it that matters: `/`, `/var/lib/docker`.
    package var path: String
    package var space: Amount
    /// Counted in inodes. It is nil for a file system without a fixed number of them, and from an older agent.
    package var inodes: Amount?
    /// When it will be full as it fills now; nil where that is far away or not known.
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

    /// Such as `93 % full`, or `93 % full (inodes)`.
    package var fullnessText: String { "\(percent) % full\(isLimitedByInodes ? " (inodes)" : "")" }

    private static func share(of amount: Amount?) -> Double {
        guard let amount, amount.total > 0 else { return 0 }
        return Double(amount.used) / Double(amount.total)
    }

    /// Rounded down, so that what is not full never reads as full.
    package var percent: Int { Int(fullness * 100) }
}

/// A host's disks, and what its guard does about them.
package struct SpaceStatus: Sendable, Equatable, Codable {
    package var disks: [DiskStatus]
    package var rules: SpaceRules
    /// Why images cannot be removed though there is need.
    package var hindrance: String?

    package init(disks: [DiskStatus], rules: SpaceRules = .standard, hindrance: String? = nil) {
        self.disks = disks
        self.rules = rules
        self.hindrance = hindrance
    }

    package var fullest: DiskStatus? { disks.max { $0.fullness < $1.fullness } }

    /// Why nothing is deployed while this host is as full as it is; nil when there is room.
    package func refusal(of host: String) -> Failure? {
        guard let disk = fullest, disk.fullness >= rules.refuseAt else { return nil }
        let kept = hindrance.map { "unused images stay there: \($0)" }
        return Failure(
            .refused,
            "its disk (\(disk.path)) is \(disk.fullnessText), so no stack is deployed",
            host: host,
            words: kept,
            next:
                "`du -xh\(disk.isLimitedByInodes ? " --inodes" : "") -d 2 \(disk.path) | sort -h | tail` there shows what fills it; make room, then run the same again"
        )
    }

    package func health(of host: String) -> SystemHealth? {
        let full = fullest.flatMap { $0.fullness >= 0.98 ? "the disk of \(host) is \($0.fullnessText)" : nil }
        let health = SystemHealth(problems: problems(of: host), notes: notes(of: host), refusal: full)
        return health == SystemHealth() ? nil : health
    }

    /// One sentence for each disk that is not well.
    private func problems(of host: String) -> [String] {
        disks.filter { $0.fullness >= min(0.9, rules.refuseAt) }.map { disk in
            let what = disk.path == "/" ? "the disk of \(host)" : "the disk of \(host) with \(disk.path)"
            let refused = disk.fullness >= rules.refuseAt ? ": nothing is deployed" : ""
            return "\(what) is \(disk.fullnessText)\(refused)"
        }
    }

    /// What is worth knowing before it is a problem.
    private func notes(of host: String) -> [String] {
        disks.filter { $0.fullness >= rules.tidyAt || $0.fullAt != nil }.map { disk in
            let left = disk.fullAt.map { "; as it fills now it is full on \(SpaceWords.day($0))" } ?? ""
            return "the disk \(disk.path) of \(host) is \(disk.fullnessText)\(left)"
        }
    }
}

/// A day as people write it.
package enum SpaceWords {
    package static func day(_ date: Date) -> String { String(date.ISO8601Format().prefix(10)) }
}

extension StorageStatus {
    /// Bytes at which Ceph takes no more.
    package var limit: Int? { space.map { Int(Double($0.total) * CephSettings.ratios.full) } }
}
