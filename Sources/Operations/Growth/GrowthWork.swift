import DataStores
import Estate
import Planning
import Platform
import Synchronization
import Systems

/// What the steps of a growth share: its record on the hosts, the estate's lock, and a way to apply a design.
final class GrowthWork: Workflow {
    static let command = "trivet apply"
    private static let file = ReplicatedRecord<GrowthRecord>(name: "trivet-growth", path: GrowthRecord.path)

    let context: OperationContext
    let growth: Growth
    /// The time that the applications get to start, without any progress.
    let timeout: Duration
    private let current: Mutex<GrowthRecord>

    init(_ growth: Growth, in context: OperationContext, timeout: Duration) {
        self.growth = growth
        self.context = context
        self.timeout = timeout
        current = Mutex(growth.record)
    }

    var record: GrowthRecord { current.withLock { $0 } }
    var isStopping: Bool { dialogue.catchInterrupts().stopping }

    /// Runs a step under the estate's lock. Each step has new connections, so that it sees what earlier ones have changed.
    ///
    /// - Parameter design: the design whose hosts the step needs, by default all.
    func locked<Value: Sendable>(for design: Design? = nil, _ step: @Sendable (any HostAccess) async throws -> Value)
        async throws -> Value
    {
        guard !isStopping else { throw Failure.stopped }
        return try await connections.withAll((design ?? growth.goal).estate.hosts) { sessions in
            try await lock(sessions, for: Self.command)
            try await check(sessions)
            return try await step(sessions)
        }
    }

    /// Throws if a host is missing, or another command has continued the growth between two steps.
    ///
    /// - Parameter needed: the hosts that must respond, by default all.
    func check(_ hosts: any HostAccess, needing needed: [String]? = nil) async throws {
        let missing: [Failure] = hosts.failures.filter { needed?.contains($0.host ?? "") ?? true }
        guard missing.isEmpty else { throw Failures(all: missing) }
        let read = await Self.file.copies(on: hosts)
        guard read.failures.isEmpty else { throw Failures(all: read.failures) }
        guard read.byHost.values.compactMap({ $0?.revision }).max() ?? 0 != record.revision else { return }
        throw Failure(.locked, "another command has continued the growth", next: "wait for it, then run `trivet apply`")
    }

    func change(on hosts: any HostAccess, _ edit: (inout GrowthRecord) -> Void) async throws {
        var new = record
        edit(&new)
        new.revision += 1

        let keepers: any HostAccess = hosts.without(Set(growth.newHosts))
        let failures = await Self.file.store(new, on: keepers, orFailWith: "the growth could not be recorded").failures
        guard failures.isEmpty else { throw Failures(all: failures) }
        current.withLock { $0 = new }
    }

    @Sendable func removeRecord(on hosts: any HostAccess) async throws {
        let removal = Command("rm", ["-f", GrowthRecord.path])
        let failures = await hosts.each {
            try await hosts.run(removal, on: $0, "\(GrowthRecord.path) cannot be removed", next: Self.command)
        }.failures
        guard failures.isEmpty else { throw Failures(all: failures) }
    }

    func run(_ job: StorageSwitch, on hosts: any HostAccess) async throws {
        let failures = await hosts.each { try await hosts.runJob(job, on: $0, timeout: 180) }.failures
        guard failures.isEmpty else { throw Failures(all: failures) }
    }

    /// Applies a design under a lock of its own.
    func apply(_ design: Design) async throws {
        try await locked(for: design) { try await execute(survey(design, on: $0), on: $0) }
    }

    func survey(_ design: Design, on hosts: any HostAccess) async throws -> Survey {
        let survey = try await Survey.make(design, hosts: hosts, leaderTimeout: .seconds(60))
        let failures: [Failure] = survey.plan.obstacles + survey.plan.unseen
        guard failures.isEmpty else { throw Failures(all: failures) }
        return survey
    }

    /// - Parameters:
    ///   - isInterruptible: whether Ctrl-C may end the plan. It may not while the applications are down.
    ///   - finished: is called after each step that has succeeded.
    func execute(
        _ survey: Survey,
        on hosts: any HostAccess,
        isInterruptible: Bool = true,
        finished: @escaping @Sendable (Plan.Step) async -> Void = { _ in }
    ) async throws {
        guard !survey.plan.isEmpty else { return }
        let failures = await dialogue.showProgress(on: hosts.reachable) { show in
            await show(.planned(survey.plan.steps))
            let execution = Execution(
                survey: survey,
                hosts: hosts,
                time: time,
                isStopping: { isInterruptible && self.isStopping }
            ) {
                await show($0)
                if case .finished(let step, _) = $0 { await finished(step) }
            }
            return await execution.run()
        }
        guard failures.isEmpty else { throw Failures(all: failures) }
    }
}
