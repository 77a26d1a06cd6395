/// Tells a slow member from a frozen one. See docs/internals/database.md, "Slow members and frozen members".
extension HostDatabase {
    /// The seconds without progress after which a member is given up while all writes wait for it.
    package static let blockingIdleLimit = 5
    /// The same for a member that keeps nobody waiting.
    package static let idleLimit = 120

    /// A member in crash recovery counts as starting, so that older agents wait for it too.
    package static func recovering(forks: [Fork]) -> HostDatabase {
        var member = HostDatabase(unit: .starting, forks: forks)
        member.isRecovering = true
        return member
    }

    /// Whether the running server receives or replays changes that it has missed. Galera may call it `non-Primary` meanwhile.
    package var isCatchingUp: Bool {
        guard unit == .running, let live else { return false }
        return live.isJoining || (!live.isPrimary && statement != nil)
    }

    /// Whether it is in the middle of something whose duration depends on the amount of data.
    package var hasWork: Bool {
        unit == .starting || unit == .stopping || isCatchingUp || statement != nil
            || (unit == .running && holdsUp == true)
    }

    /// Whether it has work and gets on with it. A member whose progress nobody has measured gets the benefit of the doubt.
    package var isBusy: Bool { hasWork && (idleSeconds ?? 0) < Self.idleLimit }

    var delaysWrites: Bool { isSynced && statement != nil }

    /// Whether its agent has seen it make progress in the last few seconds.
    var hasJustProgressed: Bool { idleSeconds.map { $0 < Self.blockingIdleLimit } ?? false }

    /// Whether both members have yet to finish the same change.
    func waitsAtSameChange(as other: HostDatabase) -> Bool {
        guard isPrimary, let live, live.position == other.live?.position else { return false }
        return live.queue > 0 || holdsUp == true || statement != nil
    }

    /// Completes "waiting for …" for a member that is busy.
    package func awaitedWork(on host: String) -> String? {
        guard isBusy else { return nil }
        if isRecovering == true { return "MariaDB on \(host) to recover from a crash" }
        if unit == .starting { return "MariaDB on \(host) to start" }
        if unit == .stopping { return "MariaDB on \(host) to stop" }
        guard let statement, !isCatchingUp else { return "MariaDB on \(host) to catch up" }
        return "MariaDB on \(host) to finish \(statement.summary)"
    }
}

extension HostDatabase.Live {
    /// Galera's states Joining and Joined.
    var isJoining: Bool { state == 1 || state == 3 }
}

extension DatabaseStatus {
    /// The work that must end before this host's member may stop. The work of the others counts too, because this one may be their donor.
    package func awaitedWork(beforeStopping host: String) -> String? {
        guard members.contains(where: { $0.host == host }) else { return nil }
        return members.compactMap { $0.state?.awaitedWork(on: $0.host) }.first
    }
}
