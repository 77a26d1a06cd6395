import AgentAPI
import EngineTypes
import Estate
import FoundationEssentials
package import Planning
package import Systems

/// Starts backup and restore jobs on hosts and follows their progress. The jobs continue if the client disconnects.
package struct BackupFollower: Sendable {
    /// How long to wait for a host that does not respond.
    private static let timeout = Duration.seconds(120)
    /// How long a host may be missing from the reports before its items count as gone.
    private static let reportPatience = Duration.seconds(10)

    private let hosts: any HostAccess
    private let time: Stopwatch
    private let isStopping: @Sendable () -> Bool
    /// Receives progress messages.
    private let progress: @Sendable (String) -> Void

    package init(
        _ hosts: any HostAccess,
        time: Stopwatch = Stopwatch(),
        stopping isStopping: @escaping @Sendable () -> Bool,
        progress: @escaping @Sendable (String) -> Void
    ) {
        self.hosts = hosts
        self.time = time
        self.isStopping = isStopping
        self.progress = progress
    }

    /// Runs the job on a host and waits for it to finish. If the host is running another job, it waits for that first.
    package func perform(_ job: BackupJob, on host: String) async throws -> BackupRecord {
        try await watch(start(job, on: host))
    }

    /// A job that a host has accepted.
    struct Run: Sendable {
        var job: BackupJob
        var host: String
        /// The start time of the previous run of the same job, whose record the host may still report.
        var previous: Date?
    }

    func start(_ job: BackupJob, on host: String) async throws -> Run {
        let before = try await record(of: job, on: host)?.began
        try await start(job, on: host, after: before)
        return Run(job: job, host: host, previous: before)
    }

    /// Waits until the job has ended or satisfies `isFarEnough`.
    func watch(_ run: Run, until isFarEnough: (BackupRecord) -> Bool = { _ in false }) async throws -> BackupRecord {
        try await poll(every: .milliseconds(500), run.host) {
            guard !isStopping() else { throw Self.left("\(run.host), which is \(run.job)") }
            guard let record = try await record(of: run.job, on: run.host), record.began != run.previous else {
                return .waiting(nil)
            }
            guard record.isRunning, !isFarEnough(record) else { return .done(record) }
            let state: String = record.state().map { ", \($0)" } ?? ""
            progress("\(run.host) is \(run.job)\(state)")
            return .waiting(nil, isMoving: true)
        }
    }

    /// Requests the job from the host repeatedly, until the host has started it.
    ///
    /// - Parameter before: the start time of the previous run of the same job.
    private func start(_ job: BackupJob, on host: String, after before: Date?) async throws {
        var isAsked = false
        try await poll(every: .seconds(1), host) {
            guard !isStopping() else { throw Failure(.interrupted, "interrupted before \(job)") }
            // If the response to the last request was lost, the job may have started anyway.
            if isAsked, try await record(of: job, on: host)?.began != before { return .done(()) }
            isAsked = true
            let reply = try await hosts.ask(BackupsAPI.start, job, of: [host], within: 30)
            isAsked = false
            guard let failure = reply.failure else { return .done(()) }
            guard failure.kind == .locked else { throw failure }
            progress("\(host): \(failure.what)")
            return .waiting(nil, isMoving: true)
        }
    }

    /// Polls a host and tolerates lost responses for a while, because its job keeps running regardless.
    private func poll<Value>(
        every pause: Duration,
        _ host: String,
        until look: () async throws -> PollResult<Value>
    ) async throws -> Value {
        var loss = Failure(
            .timeout,
            "the host did not start the backup job",
            host: host,
            next: "run `trivet backup` to see the state of all backups"
        )
        return try await time.startingFast().poll(within: Self.timeout, every: pause) {
            do { return try await look() } catch let failure as Failure where failure.isLostResponse {
                loss = failure
                progress("\(host): \(failure.what)")
                return .waiting(nil)
            }
        } late: { _ in
            throw loss
        }
    }

    private func record(of job: BackupJob, on host: String) async throws -> BackupRecord? {
        let own = try await hosts.ask(BackupsAPI.host, of: [host])
        return own.records.first { $0.job == job }
    }

    /// Returns the error for an operator who pressed Ctrl-C while a job was still running.
    private static func left(_ what: String) -> Failure {
        Failure(
            .interrupted,
            "you stopped watching \(what); the job continues",
            next: "run `trivet backup` to see its progress"
        )
    }
}

/// Follows backups that were requested outside the schedule.
extension BackupFollower {
    /// The results of the requested backups.
    package struct Saved: Sendable {
        package var records: [BackupRecord] = []
        /// The items that were not backed up, because they have been removed, their host is down, or their data is
        /// being swapped.
        package var gone: [BackupItem] = []
    }

    /// Requests backups of the items, and new lists of some kinds of items.
    @discardableResult
    func request(_ items: [BackupItem], refreshing refresh: BackupRefresh) async throws -> [HostBackups.BackupRequest] {
        try await hosts.ask(BackupsAPI.request.query(BackupRefresh.parameter, refresh.description), items, within: 30)
    }

    /// Returns the hosts' report once they have listed the kinds that `needed` finds relevant in it.
    ///
    /// - Parameter fromAll: whether to wait a while for a host that is missing from the report. It may only be busy.
    func awaitLists(fromAll: Bool = false, of needed: (EstateBackups) -> BackupRefresh) async throws -> EstateBackups {
        let pace: Stopwatch = time.startingFast()
        let end: Duration = time.now() + Self.reportPatience
        while true {
            guard !isStopping() else { throw Failure(.interrupted, "interrupted before the backup") }
            let report: EstateBackups = try await hosts.ask(BackupsAPI.estate, within: 30)
            let awaitsHost: Bool = fromAll && !report.missing.isEmpty && time.now() < end
            guard awaitsHost || report.isRefreshing(needed(report)) else { return report }
            progress("the hosts are listing their data")
            try await pace.sleep(.milliseconds(500))
        }
    }

    /// Backs up items that the hosts have just listed in `known`, and waits for the results.
    func save(_ items: [BackupItem], known: EstateBackups) async throws -> Saved {
        var wishes: [HostBackups.BackupRequest] = try await request(items, refreshing: BackupRefresh([]))
        // Times are whole seconds, so a backup from earlier in this second would count as the requested one.
        let isTooSoon: Bool = wishes.contains { wish in
            known.attempts(at: wish.item).contains { $0.began >= wish.since }
        }
        if isTooSoon {
            try await time.sleep(.seconds(1))
            wishes = try await request(items, refreshing: BackupRefresh([]))
        }
        var sizes: [BackupItem: Int] = [:]
        for item in items { sizes[item] = known.attempts(at: item).last(where: { $0.status == 0 })?.read }
        return try await follow(wishes, sizes: sizes)
    }

    /// Returns the finished backups and the items that no host will back up.
    private static func results(of wishes: [HostBackups.BackupRequest], in now: EstateBackups) -> Saved {
        // A failed backup is retried on other hosts, and only its latest attempt counts.
        let begun = wishes.compactMap { wish in now.attempts(at: wish.item).last { $0.began >= wish.since } }
        let offered: Set<BackupItem> = Set(now.items)
        let gone = wishes.map(\.item).filter { (item: BackupItem) -> Bool in
            let isAvailable = (offered.contains(item) || now.mayAppear(item)) && now.suspension(of: item) == nil
            return !isAvailable && !begun.contains { $0.job == .save(item) }
        }
        return Saved(records: begun.filter { !$0.isRunning }, gone: gone)
    }

    private static func text(of record: BackupRecord, sizes: [BackupItem: Int]) -> String {
        let size: Int? = record.job.item.flatMap { sizes[$0] }
        guard let state = record.state(expecting: size) else { return "\(record.job)" }
        return "\(record.job) \(state)"
    }

    /// Waits until all requested backups have finished.
    ///
    /// - Parameter sizes: the bytes that each item's previous backup has read.
    package func follow(_ wishes: [HostBackups.BackupRequest], sizes: [BackupItem: Int] = [:]) async throws -> Saved {
        guard let first = wishes.first else { return Saved() }
        var lastFullReport: Duration = time.now()
        return try await time.startingFast().poll(within: .seconds(180), every: .milliseconds(500)) {
            () -> PollResult<Saved> in
            guard !isStopping() else { throw Self.left("the backup") }
            guard let now = try? await hosts.ask(BackupsAPI.estate) else {
                return .waiting(nil, isMoving: true)
            }
            if let refusal = now.refusal { throw refusal }
            if now.missing.isEmpty { lastFullReport = time.now() }
            let saved: Saved = Self.results(of: wishes, in: now)
            // The items of a busy host are not gone because it has missed one report.
            let mayReturn: Bool = !now.missing.isEmpty && time.now() - lastFullReport < Self.reportPatience
            let settled: Int = saved.records.count + (mayReturn ? 0 : saved.gone.count)
            guard settled < wishes.count else { return .done(saved) }
            let running: [String] = now.records.filter(\.isRunning).map { Self.text(of: $0, sizes: sizes) }
            let count = "\(saved.records.count) of \(wishes.count) backups finished"
            progress(([count] + running).joined(separator: ", "))
            // Count any running job as progress, because an earlier job may delay the requested backups for hours.
            return .waiting(nil, isMoving: now.records.contains { $0.isRunning || $0.began >= first.since })
        } late: { _ in
            throw Failure(
                .timeout,
                "no host started the backup within three minutes",
                next: "run `trivet status` to see what is wrong"
            )
        }
    }
}

extension EstateBackups {
    package static let awaitsSetupFailure = Failure(.invalid, "backups are not set up yet", next: setup)

    /// The error to report if the backup repository cannot be read, instead of waiting for a backup that can never
    /// finish.
    package var refusal: Failure? {
        guard let problem = listing?.problem else { return nil }
        guard !awaitsSetup else { return Self.awaitsSetupFailure }
        return Failure(
            .refused,
            "the backups at \(settings?.target ?? "") cannot be read",
            words: problem,
            next: "run `trivet backup init` to create the repository; it is safe to run again"
        )
    }
}

extension BackupRecord {
    /// The job's progress, such as `42 %`. It is nil while the total is unknown, as it is throughout a dump.
    package var percent: String? {
        guard let progress, progress > 0 else { return nil }
        return "\(Int(clamping: progress * 100)) %"
    }

    /// Describes the lock that the job is waiting for, or otherwise its progress, if it has reported any.
    ///
    /// - Parameter size: the bytes of the previous backup, which stand in for an unknown total.
    func state(expecting size: Int? = nil) -> String? {
        if let activity: String = lockWait ?? amount ?? stage?.text { return activity.visible }
        guard let read else { return percent }
        if let percent { return "\(percent), \(ByteCount.text(read)) read" }
        guard let size, size >= read else { return "\(ByteCount.text(read)) read" }
        return "\(ByteCount.text(read)) of about \(ByteCount.text(size)) read"
    }

    /// Throws a ``Failure`` if this backup or restore job failed.
    package func check(next: String? = nil) throws {
        guard let problem else { return }
        throw Failure(
            .refused,
            "\(job) failed",
            host: host,
            words: problem,
            next: status == BackupCommands.Status.noRoom
                ? "free up space on \(host); `trivet storage` and `trivet status` show the disk usage"
                : next ?? "run `trivet backup` to see the state of all backups"
        )
    }
}
