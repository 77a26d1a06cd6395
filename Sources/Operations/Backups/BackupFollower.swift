import AgentAPI
import EngineTypes
import FoundationEssentials
package import Planning
package import Systems

/// Has hosts save and restore, and follows them to the end. They go on by themselves when nobody does.
package struct BackupFollower: Sendable {
    /// So long a host may be silent.
    private static let patience = Duration.seconds(120)

    private let hosts: any HostAccess
    private let time: Stopwatch
    private let isStopping: @Sendable () -> Bool
    /// Takes how far it is.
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

    /// Has a host do it, and waits for its end. One that is busy is waited for.
    package func perform(_ job: BackupJob, on host: String) async throws -> BackupRecord {
        let before = try await record(of: job, on: host)?.began
        try await start(job, on: host, after: before)
        return try await poll(every: .milliseconds(500), host) {
            guard !isStopping() else { throw Self.left("\(host), which is \(job)") }
            guard let record = try await record(of: job, on: host), record.began != before else { return .waiting(nil) }
            guard record.isRunning else { return .done(record) }
            let hasState = record.share != nil || record.lockWait != nil
            progress("\(host) is \(job)\(hasState ? ", \(record.state)" : "")")
            return .waiting(nil, isMoving: true)
        }
    }

    /// - Parameter before: when the last job of its kind began.
    private func start(_ job: BackupJob, on host: String, after before: Date?) async throws {
        var isAsked = false
        try await poll(every: .seconds(1), host) {
            guard !isStopping() else { throw Failure(.interrupted, "stopped as you asked: \(job) was not begun") }
            // Where the answer was lost it may have begun.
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

    /// A host that is silent for a while goes on all the same.
    private func poll<Value>(
        every pause: Duration,
        _ host: String,
        until look: () async throws -> PollResult<Value>
    ) async throws -> Value {
        var loss = Failure(.timeout, "the host does not begin", host: host, next: "`trivet backup` tells how all is")
        return try await time.poll(within: Self.patience, every: pause) {
            do { return try await look() } catch let failure as Failure where failure.isLostAnswer {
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

    /// The operator did not wait for the end.
    private static func left(_ what: String) -> Failure {
        Failure(.interrupted, "you stopped watching \(what); it goes on", next: "`trivet backup` tells how far it is")
    }
}

/// Backups that somebody wants now.
extension BackupFollower {
    /// How they went.
    package struct Saved: Sendable {
        package var records: [BackupRecord] = []
        /// Removed since, or its host is away.
        package var gone: [BackupItem] = []
    }

    /// Waits until the hosts have saved it all.
    package func follow(_ wishes: [HostBackups.Wish]) async throws -> Saved {
        guard let first = wishes.first else { return Saved() }
        return try await time.poll(within: .seconds(180), every: .seconds(1)) {
            guard !isStopping() else { throw Self.left("the backup") }
            guard let now = try? await hosts.ask(BackupsAPI.estate) else {
                return .waiting(nil, isMoving: true)
            }
            if let refusal = now.refusal { throw refusal }
            // A failed backup is retried on other hosts, and only its latest attempt counts.
            let begun = wishes.compactMap { wish in now.attempts(at: wish.item).last { $0.began >= wish.since } }
            let gone = wishes.map(\.item).filter { item in
                !now.items.contains(item) && !begun.contains { $0.job == .save(item) }
            }
            let ended = begun.filter { !$0.isRunning }
            guard ended.count + gone.count < wishes.count else { return .done(Saved(records: ended, gone: gone)) }
            let running = now.records.filter(\.isRunning).map { "\($0.job) \($0.state)" }
            progress((["\(ended.count) of \(wishes.count) are saved"] + running).joined(separator: ", "))
            // An earlier job may keep the hosts busy for hours.
            return .waiting(nil, isMoving: now.records.contains { $0.isRunning || $0.began >= first.since })
        } late: { _ in
            throw Failure(
                .timeout,
                "no host began within three minutes",
                next: "`trivet status` tells what is wrong"
            )
        }
    }
}

extension EstateBackups {
    package static let awaitsSetupFailure = Failure(.invalid, "backups are not set up yet", next: setup)

    /// Without a repository nothing would ever end.
    package var refusal: Failure? {
        guard let problem = shelf?.problem else { return nil }
        guard !awaitsSetup else { return Self.awaitsSetupFailure }
        return Failure(
            .refused,
            "the backups at \(settings?.target ?? "") cannot be read",
            words: problem,
            next: "`trivet backup init` makes the repository, and may be run again"
        )
    }
}

extension BackupRecord {
    /// How far it is.
    package var percent: String { "\(Int(clamping: (share ?? 0) * 100)) %" }

    /// The lock for which it waits, or else how far it is.
    fileprivate var state: String { lockWait?.visible ?? percent }

    /// - Throws: ``Failure`` where the job did not end well.
    package func check(next: String? = nil) throws {
        guard let problem else { return }
        throw Failure(
            .refused,
            "\(job) failed",
            host: host,
            words: problem,
            next: status == BackupCommands.Status.noRoom
                ? "make room on \(host): `trivet storage` and `trivet status` show how full all is"
                : next ?? "`trivet backup` tells how all is"
        )
    }
}
