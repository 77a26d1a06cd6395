package import Estate
package import FoundationEssentials
package import Planning

/// Decides which host backs up what next, from the repository's contents and the running jobs. It performs no I/O.
/// See docs/internals/backups.md, "What is saved next".
package struct BackupSchedule: Sendable {
    package struct JobAssignment: Sendable, Equatable {
        package var host: String
        package var job: BackupJob
    }

    package var settings: BackupSettings
    package var zone: ZoneRules
    /// When each volume last got a snapshot for its next backup.
    package var frozen: [BackupItem: Date] = [:]

    package init(settings: BackupSettings, zone: ZoneRules = .fixed(0)) {
        self.settings = settings
        self.zone = zone
    }

    /// The time of the day's first backups (02:30), in seconds after midnight.
    private static let dailyStart = 150 * 60
    /// The seconds before a failed backup is retried, so that an unreachable repository is not contacted constantly.
    private static let retryDelay = 900.0
    /// The seconds before another host retries a failed backup. It is short enough to succeed before an alert is sent.
    private static let handOverPause = 120.0
    /// The maximum number of times that the retry delay doubles after partial backups. A file may stay unreadable, and
    /// each attempt reads the whole volume again.
    private static let mostDoublings = 5
    /// The seconds before maintenance is retried after a host crash. It is short enough to come before an alert.
    private static let crashRetryDelay = 240.0
    /// The seconds before the first maintenance, so that new hosts can restore from a large repository first.
    private static let firstMaintenanceDelay = 6 * 3600.0
    private static let day = 86400.0

    /// Returns the most recent time at which a backup of the item was scheduled.
    package func slot(_ item: BackupItem, now: Date) -> Date {
        let every = settings.every(item)
        let time = Int(now.timeIntervalSince1970)
        let offset = zone.offset(time)
        let age: Int = ((time + offset - Self.dailyStart) % every + every) % every
        // Only hourly backups run again in the hour that repeats when daylight saving time ends.
        let slot: Int = every <= 3600 ? time - age : zone.firstTime(reaching: time + offset - age)
        return Date(timeIntervalSince1970: Double(slot))
    }

    package func isDue(_ item: BackupItem, in estate: EstateBackups, now: Date) -> Bool {
        guard estate.suspension(of: item) == nil else { return false }
        let saved = estate.saved(item)
        let tried = estate.attempts(at: item).last?.began
        if let wanted = estate.wanted[item], (saved ?? .distantPast) < wanted, (tried ?? .distantPast) < wanted {
            return true
        }
        if let retry = retryTime(of: item, in: estate) { return now >= retry }
        // Wait before repeating a backup that succeeded but is not listed in the repository, so that it does not run in
        // a loop.
        if let tried, (saved ?? .distantPast) < tried, now.timeIntervalSince(tried) < Self.retryDelay { return false }
        // No log leads on from the base backup of a cluster that was lost.
        if item.kind == .postgresBase, let saved, saved < estate.postgresChanges ?? .distantPast { return true }
        return saved.map { $0 < slot(item, now: now) } ?? true
    }

    /// Returns when to retry a failed or partial backup. The delay counts from its end, to leave time for maintenance.
    private func retryTime(of item: BackupItem, in estate: EstateBackups) -> Date? {
        let failures = estate.failures(of: item)
        let partials = estate.partials(of: item)
        guard let last = (failures.map(\.lastMoment) + partials).max() else { return nil }
        let able = estate.hosts.filter { $0.offers.contains(item) }
        if able.contains(where: { host in !failures.contains { $0.host == host.host } }) {
            return last + Self.handOverPause
        }
        let doublings = min(Self.mostDoublings, max(0, partials.count - able.count))
        return last + min(Self.retryDelay * Double(1 << doublings), Double(settings.every(item)))
    }

    /// Returns the least loaded hosts that have not failed to back up the item. If all have failed, they take turns.
    private func preferredHosts(for item: BackupItem, in estate: EstateBackups) -> [String] {
        let able = estate.hosts.filter { $0.offers.contains(item) }
        let failed = estate.failures(of: item).map(\.host)
        let untried = able.filter { !failed.contains($0.host) }
        guard let least = untried.map(\.burden).min() else {
            return Array(failed.filter { name in able.contains { $0.host == name } }.prefix(1))
        }
        return untried.filter { $0.burden == least }.map(\.host)
    }

    /// Whether the item's backup is more than two hours overdue.
    package func isLate(_ item: BackupItem, in estate: EstateBackups, now: Date) -> Bool {
        guard let saved = estate.saved(item) else { return false }
        // A paused database cannot be dumped, so give it time to catch up after it is resumed.
        let resumed = estate.hosts.compactMap { $0.offeredSince?[item.rawValue] }.min()
        if let resumed, now.timeIntervalSince(resumed) < 7200 { return false }
        return now.timeIntervalSince(saved) > Double(settings.every(item)) + 7200
    }

    /// Whether the repository is readable, and free of pruning and checking, which need exclusive access to it.
    func canStartJobs(_ estate: EstateBackups) -> Bool {
        guard let listing = estate.listing, listing.problem == nil else { return false }
        return !estate.records.contains { $0.isRunning && $0.job.item == nil }
    }

    /// Returns the jobs to start now. Each job goes to a least loaded host, and waits if that host is running another.
    package func next(_ estate: EstateBackups, now: Date) -> [JobAssignment] {
        guard canStartJobs(estate) else { return [] }
        var busy = Set(estate.records.filter(\.isRunning).map(\.host))
        let running = Set(estate.records.filter(\.isRunning).compactMap(\.job.item))
        var assignments: [JobAssignment] = []
        let due = estate.items.filter { !running.contains($0) && isDue($0, in: estate, now: now) }
        let ready = due.filter { !awaitsDatabases($0, in: estate, now: now) }
        let ages = ready.map { (saved: estate.saved($0) ?? .distantPast, item: $0) }
        for (_, item) in ages.sorted(by: { ($0.saved, $0.item) < ($1.saved, $1.item) }) {
            guard let host = preferredHosts(for: item, in: estate).first(where: { !busy.contains($0) }) else {
                continue
            }
            busy.insert(host)
            assignments.append(JobAssignment(host: host, job: .save(item)))
        }
        guard due.isEmpty, busy.isEmpty, let job = maintenanceJob(estate, now: now) else { return assignments }
        var able = estate.hosts.filter { host in job.item.map(host.offers.contains) ?? true }
        // A member that has joined since the base backup cannot replay the changes.
        if let item = job.item, item.kind == .postgresBase, let saved = estate.saved(item) {
            let withLog = able.filter { $0.postgresChanges ?? .distantFuture <= saved }
            if !withLog.isEmpty { able = withLog }
        }
        return able.min { $0.burden < $1.burden }.map { [JobAssignment(host: $0.host, job: job)] } ?? []
    }

    /// Returns the maintenance job that is due while no backup runs: pruning, a repository check or a restore test.
    private func maintenanceJob(_ estate: EstateBackups, now: Date) -> BackupJob? {
        guard !estate.items.isEmpty else { return nil }
        let first = estate.records.map(\.began).min() ?? now
        func isDue(_ every: Double, _ isMeant: (BackupJob) -> Bool) -> Bool {
            let last = estate.records.filter { isMeant($0.job) }.max { $0.began < $1.began }
            return last.map { last in
                let again = last.wasInterrupted ? Self.crashRetryDelay : last.problem == nil ? every : Self.day / 4
                return now.timeIntervalSince(last.began) > again
            } ?? (now.timeIntervalSince(first) > Self.firstMaintenanceDelay)
        }
        if isDue(7 * Self.day, { $0 == .tidy }) { return .tidy }
        if isDue(Self.day, { if case .check = $0 { true } else { false } }) {
            let last = estate.records.filter(\.isCheck).max { $0.began < $1.began }
            // Repeat a failed repository check, so that the same damaged part is checked until it is repaired.
            if let last, last.problem != nil { return last.job }
            return .check(part: Int(now.timeIntervalSince1970 / Self.day) % 30)
        }
        return proof(estate, now: now)
    }

    /// Returns the next restore test. At most one runs per hour, and untested items come first. A failed test is
    /// repeated after a day, or after an hour if the repository did not respond.
    private func proof(_ estate: EstateBackups, now: Date) -> BackupJob? {
        guard let every = settings.drill.map(Double.init) else { return nil }
        let items = estate.items.filter { $0.kind.isTested && estate.saved($0) != nil }
        let tried = items.map { (item: $0, last: estate.proof(of: $0)) }
        let latest = tried.compactMap(\.last?.began).max() ?? .distantPast
        guard now.timeIntervalSince(latest) > 3600 else { return nil }
        let due = tried.filter { _, last in
            last.map { last in
                last.status == BackupCommands.Status.away
                    || now.timeIntervalSince(last.began) > (last.problem == nil ? every : Self.day)
            } ?? true
        }
        return due.min { ($0.last?.began ?? .distantPast) < ($1.last?.began ?? .distantPast) }.map {
            .prove($0.item, rows: $0.last?.rows)
        }
    }
}
