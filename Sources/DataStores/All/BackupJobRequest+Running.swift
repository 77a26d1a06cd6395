import Dispatch
import Engines
import Glibc
package import Hosts
package import Planning
package import Systems

/// Every backup job can be interrupted and run again.
extension BackupJobRequest: HostJob {
    package typealias Fault = JobFailure
    package static let name = "backup"

    /// The last line of the job's log records it, as it does the status of a job that was killed.
    package static func exitStatus(for fault: JobFailure) -> Int32 { Int32(clamping: fault.status) }

    package func command() throws -> Command { try command(program: places.program, timeout: 60) }

    package func run(in job: HostJobContext<BackupEvent>) async throws -> NoReply {
        try await run(log: JobLog.reporting { job.report($0) })
        return NoReply()
    }

    package func run(log: JobLog) async throws {
        let work = BackupWork(context: JobContext(request: self, log: log))
        let stop = JobFailure(128 + Int(SIGTERM), "the job was stopped")
        do { try await untilTerminated(throwing: stop) { try await work.perform() } } catch { throw JobFailure(error) }
    }
}

/// Runs `body`, and cancels it on SIGTERM, so that it can remove its temporary data.
func untilTerminated<Value: Sendable>(
    throwing stopped: any Error,
    _ body: @escaping @Sendable () async throws -> Value
) async throws -> Value {
    signal(SIGTERM, SIG_IGN)
    let work = Task<Value, any Error> { try await body() }
    let termination = DispatchSource.makeSignalSource(signal: SIGTERM, queue: .global())
    termination.setEventHandler { work.cancel() }
    termination.resume()
    defer { termination.cancel() }
    let outcome = await withTaskCancellationHandler(operation: { await work.result }, onCancel: { work.cancel() })
    do { return try outcome.get() } catch { throw work.isCancelled ? stopped : error }
}

private struct BackupWork: Sendable {
    let context: JobContext
    private var repository: ResticRepository { context.repository }

    func perform() async throws {
        guard context.request.job.expectsNoLock else {
            try await awaitRepository()
            return try await attempt()
        }
        let request: BackupJobRequest = context.request
        try await repository.repeatingAfterLocks { (log: JobLog) in
            try await BackupWork(context: JobContext(request: request, log: log)).attempt()
        }
    }

    private func attempt() async throws {
        switch context.request.job {
        case .tidy: try await Pruning(repository: repository).run(context.settings)
        case .check(let part): try await repository.check(part: part)
        case .save(let item): try await save(item)
        case .prove(let item, let rows): try await test(item, rows: rows)
        case .restore(let request): try await restore(request)
        }
    }

    /// A repository that a test or restore cannot reach has its own status, because that says nothing about the backup.
    private func awaitRepository() async throws {
        switch context.request.job {
        case .tidy, .check: break
        case .save: try await repository.awaitLocks(.exclusive)
        case .prove, .restore:
            try await JobFailure.reporting(BackupCommands.Status.away) { try await repository.awaitLocks(.exclusive) }
        }
    }

    private func save(_ item: BackupItem) async throws {
        let estate = context.settings.estate
        let making = SnapshotMaking(context: context)
        switch item.kind {
        case .estate: try await EstateBackup(context: context).save()
        case .users: try await making.run(BackupCommands.saveUsers(estate: estate))
        case .certificates: try await making.run(BackupCommands.saveCertificates(estate: estate))
        case .registry: try await RegistryBackup(in: context).save()
        case .postgresBase: try await PostgresBase(in: context).save()
        default: try await store(of: item).save(item, in: context)
        }
    }

    private func test(_ item: BackupItem, rows: Int?) async throws {
        switch item.kind {
        case .postgresBase: try await PostgresBase(in: context).test()
        default: try await store(of: item).test(item, rows: rows, in: context)
        }
    }

    private func restore(_ restore: BackupRestore) async throws {
        switch restore.item.kind {
        case .certificates: try await context.run(BackupCommands.restoreCertificates(restore))
        case .registry: try await RegistryBackup(in: context).restore(restore)
        default: try await store(of: restore.item).restore(restore, in: context)
        }
    }

    private func store(of item: BackupItem) throws -> any DataStore {
        guard let store = item.store else { throw JobFailure("\(item) cannot be restored on a host") }
        return store
    }
}
