/// Distinguishes a slow member from a frozen one. See docs/internals/database.md, "Slow members and frozen members".
extension HostDatabase {
    /// The seconds without progress after which a member that blocks all writes counts as frozen.
    package static let blockingIdleLimit = 5
    /// The seconds without progress after which a member that blocks no writes counts as stuck.
    package static let idleLimit = 120

    /// Returns the state of a MariaDB in crash recovery. It is reported as starting, so that the others wait for it.
    package static func recovering(forks: [Fork]) -> HostDatabase {
        var member = HostDatabase(unit: .starting, forks: forks)
        member.isRecovering = true
        return member
    }

    /// Whether the server is receiving or replaying missed transactions. Galera may report `non-Primary` meanwhile.
    package var isCatchingUp: Bool {
        guard unit == .running, let live else { return false }
        return live.isJoining || (!live.isPrimary && statement != nil)
    }

    /// Whether the member is doing work whose duration depends on the amount of data.
    package var hasWork: Bool {
        unit == .starting || unit == .stopping || isCatchingUp || statement != nil
            || (unit == .running && holdsUp == true)
    }

    /// Whether the member has work and is making progress. Progress is assumed if it has not been measured.
    package var isBusy: Bool { hasWork && (idleSeconds ?? 0) < Self.idleLimit }

    var delaysWrites: Bool { isSynced && statement != nil }

    /// Whether the agent has seen the member make progress in the last few seconds.
    var hasJustProgressed: Bool { idleSeconds.map { $0 < Self.blockingIdleLimit } ?? false }

    /// Whether both members have yet to finish the same transaction.
    func waitsAtSameChange(as other: HostDatabase) -> Bool {
        guard isPrimary, let live, live.position == other.live?.position else { return false }
        return live.queue > 0 || holdsUp == true || statement != nil
    }

    /// Returns the text that follows "waiting for" if the member is busy, and nil otherwise.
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
    /// Whether the member is in Galera's state Joining (1) or Joined (3).
    var isJoining: Bool { state == 1 || state == 3 }
}

extension DatabaseStatus {
    /// Describes the work that must finish before this host's member may stop. The work of other members counts too,
    /// because this member may be their donor.
    package func awaitedWork(beforeStopping host: String) -> String? {
        guard members.contains(where: { $0.host == host }) else { return nil }
        return members.compactMap { $0.state?.awaitedWork(on: $0.host) }.first
    }
}
