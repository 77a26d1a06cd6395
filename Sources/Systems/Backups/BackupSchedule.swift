package import FoundationEssentials

/// Decides what is saved next, and by which host. Pure: it looks at what the repository has and at what runs.
/// See docs/design/backups.md, "What is saved next".
package struct BackupSchedule: Sendable {
    package struct Order: Sendable, Equatable {
        package var host: String
        package var job: BackupJob

        package init(host: String, job: BackupJob) {
            self.host = host
            self.job = job
        }
    }

    package var settings: BackupSettings
    /// Seconds east of Greenwich, by the hosts' clocks.
    package var zone: Int

    package init(settings: BackupSettings, zone: Int = 0) {
        self.settings = settings
        self.zone = zone
    }

    /// A day's first backups begin at half past two at night.
    private static let begin = 2.5 * 3600
    /// After a failure, so that a target that is away is not asked all the time.
    private static let pause = 900.0
    /// After a host that died in the middle: sooner than anybody's phone tells of it.
    private static let rest = 240.0
    /// New hosts restore before they do anything else with a repository that may be large.
    private static let start = 6 * 3600.0
    private static let day = 86400.0

    /// The last moment at which one was to begin.
    package func slot(_ item: BackupItem, now: Date) -> Date {
        let every = Double(settings.every(item))
        let shift = Self.begin - Double(zone)
        return Date(timeIntervalSince1970: ((now.timeIntervalSince1970 - shift) / every).rounded(.down) * every + shift)
    }

    package func isDue(_ item: BackupItem, in estate: EstateBackups, now: Date) -> Bool {
        let saved = estate.saved(item)
        let tried = estate.records.filter { $0.job == .save(item) }.map(\.began).max()
        if let wanted = estate.wanted[item], (saved ?? .distantPast) < wanted, (tried ?? .distantPast) < wanted {
            return true
        }
        if let tried, (saved ?? .distantPast) < tried, now.timeIntervalSince(tried) < Self.pause { return false }
        return saved.map { $0 < slot(item, now: now) } ?? true
    }

    /// Nobody is late who is not two hours behind.
    package func isLate(_ item: BackupItem, in estate: EstateBackups, now: Date) -> Bool {
        guard let saved = estate.saved(item) else { return false }
        return now.timeIntervalSince(saved) > Double(settings.every(item)) + 7200
    }

    /// What hosts should begin now. Those with the least to do besides are asked, and waited for.
    package func next(_ estate: EstateBackups, now: Date) -> [Order] {
        // What cannot be read cannot be written either.
        guard let shelf = estate.shelf, shelf.problem == nil,
            // What is no one thing's has the repository for itself.
            !estate.records.contains(where: { $0.isRunning && $0.job.item == nil })
        else { return [] }
        var busy = Set(estate.records.filter(\.isRunning).map(\.host))
        let running = Set(estate.records.filter(\.isRunning).compactMap(\.job.item))
        var orders: [Order] = []
        let due = estate.items.filter { !running.contains($0) && isDue($0, in: estate, now: now) }
        for item in due.sorted(by: { (estate.saved($0) ?? .distantPast, $0) < (estate.saved($1) ?? .distantPast, $1) })
        {
            let able = estate.hosts.filter { $0.offers.contains(item) }
            let least = able.map(\.burden).min()
            guard let host = able.first(where: { $0.burden == least && !busy.contains($0.host) }) else { continue }
            busy.insert(host.host)
            orders.append(Order(host: host.host, job: .save(item)))
        }
        guard due.isEmpty, busy.isEmpty, let job = chore(estate, now: now) else { return orders }
        let able = estate.hosts.filter { host in job.item.map(host.offers.contains) ?? true }
        return able.min { $0.burden < $1.burden }.map { [Order(host: $0.host, job: job)] } ?? []
    }

    /// What needs the repository for itself, when nothing else is to be done.
    private func chore(_ estate: EstateBackups, now: Date) -> BackupJob? {
        guard !estate.items.isEmpty else { return nil }
        let first = estate.records.map(\.began).min() ?? now
        func isDue(_ every: Double, _ isMeant: (BackupJob) -> Bool) -> Bool {
            let last = estate.records.filter { isMeant($0.job) }.max { $0.began < $1.began }
            return last.map { last in
                let again = last.wasInterrupted ? Self.rest : last.problem == nil ? every : Self.day / 4
                return now.timeIntervalSince(last.began) > again
            } ?? (now.timeIntervalSince(first) > Self.start)
        }
        if isDue(7 * Self.day, { $0 == .tidy }) { return .tidy }
        if isDue(Self.day, { if case .check = $0 { true } else { false } }) {
            let last = estate.records.filter(\.isCheck).max { $0.began < $1.began }
            // What was damaged is looked at until it is repaired.
            if let last, last.problem != nil { return last.job }
            return .check(part: Int(now.timeIntervalSince1970 / Self.day) % 30)
        }
        return proof(estate, now: now)
    }

    /// Each thing is restored now and then to try it, and the day after it failed; one an hour, what never was first. It is tried
    /// again within the hour when the place of the backups did not answer.
    private func proof(_ estate: EstateBackups, now: Date) -> BackupJob? {
        guard let every = settings.drill.map(Double.init) else { return nil }
        let items = estate.items.filter { $0.kind.isData && estate.saved($0) != nil }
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
