import AgentAPI
import DataStores
package import Estate
import Hosts
import Planning
package import Systems

/// The step of `trivet db load` for MariaDB. It prepares by loading the tables beside the database or with a trial on a
/// copy, and exchanges by renaming those tables or by running the SQL.
package struct DatabaseLoading: Sendable {
    package enum Source: Sendable {
        /// An open file descriptor, with its size if known, its compression format and its name for messages.
        case file(Int32, total: Int?, form: DatabaseLoad.Form, name: String)
        case server(DatabaseSource, password: Secret)
    }

    private let load: MariaDBLoad
    /// The host on which the MariaDB client runs.
    private let host: Host
    private let source: Source
    /// Whether the SQL runs while it arrives, without a trial.
    private let isDirect: Bool
    /// Whether the host may have stored SQL that no commit has taken over.
    private var isStaged = false
    /// Whether the latest job has failed before it could change the database.
    private var isUntouched = false
    private var report: LoadReport?

    init(_ load: MariaDBLoad, of source: Source, on host: Host, isDirect: Bool) {
        self.load = load
        self.host = host
        self.source = source
        self.isDirect = isDirect
    }

    func plan(isAgreed: Bool) -> SwapPlan {
        SwapPlan(
            subject: load.database,
            command: "trivet db load",
            question: isAgreed ? nil : "The dump will replace tables of the same names in \(load.database). Load it?",
            refusal: "nothing was loaded",
            steps: [self],
            awaitsLock: true
        )
    }
}

extension DatabaseLoading: SwapStep {
    mutating func prepare(via access: SwapAccess) async throws {
        guard !isDirect else { return }
        isStaged = true
        let reply = try await perform(.prepare(jobSource), via: access).get()
        guard reply.isEmpty else { return }
        isStaged = false
        access.say("warning: \(name) has no SQL statement, so nothing was loaded into \(load.database)")
    }

    mutating func exchange(via access: SwapAccess) async throws -> SwapResult {
        guard isDirect || isStaged else { return .unchanged(after: nil) }
        isStaged = false
        if !isDirect { access.say("loading; from now on, the host continues even if this command is interrupted") }
        switch await perform(isDirect ? .direct(jobSource) : .commit, via: access) {
        case .success(let reply):
            if let period = reply.stagedPeriod { try await closeBackupGap(after: period, via: access) }
            var lines = ["loaded \(name) into \(load.database): \(report?.summary ?? "")"] + reply.warnings
            if reply.keepsPreviousData {
                lines.append("the previous data stays in \(load.previousData) on \(host.name)")
            }
            return .changed(lines.joined(separator: "\n"))
        case .failure(let failure):
            return isUntouched ? .unchanged(after: failure) : .unknown(after: failure)
        }
    }

    /// Waits for a new backup if the last one may have been made while the new tables were beside the database. That
    /// backup lacks them, and the binary log after it has only a part of their rows.
    private func closeBackupGap(after period: ClosedRange<Int>, via access: SwapAccess) async throws {
        guard load.hasBackups else { return }
        let item = BackupItem(.database, load.database)
        let known: EstateBackups? = try? await access.hosts.ask(BackupsAPI.estate, within: 30)
        if let known, !known.mayHaveSaved(item, during: period) { return }
        access.say("backing up \(load.database), because its last backup may have run during the load")
        do { try await BackupClient(access.context).save([item.rawValue]) } catch {
            let cause = Failure.of(error, while: "the backup")
            throw Failure(
                .failed,
                "\(name) is loaded into \(load.database), but its backup has not finished",
                words: cause.words ?? cause.what,
                next: "trivet backup run \(item.rawValue)"
            )
        }
    }

    /// If this fails, the next load into the database removes the files.
    func discard(via access: SwapAccess) async {
        guard isStaged else { return }
        _ = try? await access.runJob(load, on: host, ifLost: Failure(.unreachable, "the connection was lost"))
    }

    /// Runs the job, and turns its error into one that says what state the database is in.
    private mutating func perform(_ action: MariaDBLoad.Action, via access: SwapAccess) async
        -> Result<MariaDBLoad.Reply, Failure>
    {
        let total: Int? = if case .file(_, let total, _, _) = source { total } else { nil }
        let step: String = isDirect ? "loading" : "copying the SQL to \(host.name)"
        let report = self.report ?? LoadReport(total: total, line: access.dialogue.makeProgressLine(), step: step)
        self.report = report
        var job = load
        job.action = action
        do {
            return .success(try await run(job, report: report, via: access))
        } catch {
            let messages = LoadMessages(job: job, source: name, progress: report.summary)
            isUntouched = messages.isUntouched(after: error)
            let failure = messages.failure(for: error, isInterrupted: access.isStopping)
            return .failure(failure.kind == .invalid ? failure : failure.on(host.name))
        }
    }

    private func run(_ job: MariaDBLoad, report: LoadReport, via access: SwapAccess) async throws -> MariaDBLoad.Reply {
        let stopping: @Sendable () -> Bool = { access.isStopping }
        var data: @Sendable () async throws -> [UInt8]? = { nil }
        if case .file(let descriptor, _, _, _) = source, job.action.readsSource {
            let input = LoadInput(descriptor: descriptor)
            data = { try await input.next(report, stopping: stopping) }
        }
        let onEvent: @Sendable (MariaDBLoad.Event) -> Void = { event in
            switch event {
            case .received(let bytes): report.add(bytes)
            case .began(let step, let total): report.begin(step, total: total)
            case .reached(let bytes): report.reach(bytes)
            }
        }
        let lost = Failure(.unreachable, "the connection was lost")
        return try await report.whileShown { [data] () async throws -> MariaDBLoad.Reply in
            try await access.runJob(job, on: host, data: data, stopping: stopping, ifLost: lost, onEvent: onEvent)
        }
    }

    private var jobSource: MariaDBLoad.Source {
        switch source {
        case .file(_, _, let form, _): .input(form)
        case .server(let server, let password): .server(server, password: password.reveal())
        }
    }

    private var name: String {
        switch source {
        case .file(_, _, _, let name): name
        case .server(let server, _): "\(server)"
        }
    }
}

extension DatabaseClient {
    package func load(
        _ source: DatabaseLoading.Source,
        into database: String,
        asRoot: Bool,
        isDirect: Bool,
        isAgreed: Bool
    ) async throws {
        let host = try server(try await status())
        let owner = spec.databases.first { $0.name == database }?.owner
        var load = MariaDBLoad(
            database: database,
            owner: owner?.name ?? database,
            login: asRoot ? ["--no-defaults", "--socket=\(DatabaseNames.socket)"] : login(owning: database),
            asRoot: asRoot
        )
        load.hasBackups = estate.backup != nil
        // The application needs the other connections of a user that has a limit.
        if let limit = owner?.connections { load.connections = max(1, min(load.connections, limit / 4)) }
        let step = DatabaseLoading(load, of: source, on: host, isDirect: isDirect)
        try await step.plan(isAgreed: isAgreed).run(in: context)
    }
}
