package import EngineTypes
import Estate
import Planning

/// Decides the next action in one phase of a release: it changes the services, waits for their tasks, checks the pages
/// and rolls back. Every change of a stack goes through it, whoever has asked for the change.
///
/// Its times are monotonic and known only to the current leader. A new leader starts the phase again.
package struct ReleaseTrial: Sendable {
    enum Timeouts {
        /// Swarm takes a moment to begin an update, and a crashing container runs for a moment too.
        static let settling = Duration.milliseconds(700)
        /// A held service that Swarm has not begun to update by then has no task to replace.
        static let idleHold = Duration.seconds(2)
        /// The time for which the host of a deployment may be silent, as during a restart of its agent.
        static let silentWriter = Duration.seconds(30)
        /// The time for which Docker may refuse to restore the services.
        static let restoring = Duration.seconds(60)
        /// The time limit for jobs, pulls and starts that make progress. It is long because a migration that waits for
        /// the database looks like a hung job.
        static let longestWork = Duration.seconds(24 * 3600)
    }

    /// The number of times that tasks are started again after a failure that is not the release's own.
    static let retryLimit = 2

    package struct Observation: Sendable {
        package enum Writer: Sendable { case working, gone, silent }

        /// The services of the stack.
        package var services: [Docker.Service]
        package var tasks: [Docker.Task]
        package var nodes: [Docker.Node] = []
        /// The agents' reports about containers whose health check does not pass.
        package var checks: [FailingCheck] = []
        /// The state of the command that deploys the release.
        package var writer = Writer.gone
        /// Whether an operator holds the estate's lock.
        package var isLocked = false
        package var isHostLost = false
        /// Whether the operator has already pushed an even newer image.
        package var isOutdated = false
        /// Whether a front page that failed before the release must work now.
        package var isUnproven = false

        /// The full names of the services that have a task which serves with their current image.
        package var servingServices: [String] {
            let serving: [Docker.Task] = tasks.filter(\.isServing)
            return services.filter { service in
                serving.contains { $0.service == service.id && $0.image == service.image }
            }.map(\.spec.name)
        }

        package init(services: [Docker.Service], tasks: [Docker.Task]) {
            self.services = services
            self.tasks = tasks
        }
    }

    package enum Action: Sendable, Equatable {
        /// Do nothing in this pass. The text, if any, replaces the progress that a waiting command shows.
        case wait(String?)
        case writeImage(service: String)
        /// Put the files and services of the earlier release back, and record ``Verdict/restored(_:tasks:remarks:)``.
        case restore
        /// Replace the failed tasks of a service, and record ``Verdict/startAgain(tasks:)``.
        case startAgain(service: String)
        /// End the ``UpdateOverride`` of these services.
        case lift([String])
        /// Request pages, and call ``ReleaseTrial/take(_:_:_:now:)``.
        case probe(ReleaseProbe)
        case record(Verdict)
    }

    package enum Verdict: Sendable, Equatable {
        case deployed(isComplete: Bool)
        case restored([String], tasks: [String], remarks: [String] = [])
        case startAgain(tasks: [String])
        case passed(errors: Int, remarks: [String])
        case failed(Release.Fault)
        /// A page that has never worked does not work now either.
        case unproven(Release.Fault)
        /// The services were changed or removed without a release.
        case overtaken
    }

    private let number: Int
    private let retries: Int
    let phase: Release.Phase
    private let began: Duration
    private var rollOut: RollOutChecks
    /// The last time at which a service was changed, a job ran, an image was being pulled or a container was starting.
    private var worked: Duration
    private var writerSeen: Duration
    /// The time since which the services have all their tasks.
    var rolledOutSince: Duration?
    var pages = PageTrial()
    /// The IDs of the changed services' tasks that served in the last pass.
    private var serving: Set<String> = []
    private var isDisturbed = false
    private var lastError: String?
    /// See ``ReleaseProgress/isMoving``.
    package internal(set) var isMoving = false

    package init(_ release: Release, now: Duration) {
        number = release.number
        retries = release.retries
        phase = release.phase
        began = now
        worked = now
        writerSeen = now
        rollOut = RollOutChecks(RollOut(release: release.stack))
    }

    package func belongs(to release: Release) -> Bool {
        number == release.number && phase == release.phase && retries == release.retries
    }

    /// Records why the last action has failed. The trial repeats the action for a while.
    package mutating func note(error: String) { lastError = error }

    package mutating func next(_ release: Release, _ seen: Observation, now: Duration) -> Action {
        isMoving = true
        if seen.isHostLost || (seen.isLocked && release.image != nil) { isDisturbed = true }
        guard phase != .deploying else { return awaitDeployment(release, seen, now: now) }
        guard !seen.services.isEmpty || phase == .returning else { return .record(.overtaken) }
        guard phase != .watching else { return watch(release, seen, now: now) }
        if phase == .returning || release.restores != nil, release.restored == nil {
            guard let lastError, now - began > Timeouts.restoring else { return .restore }
            return fail(Release.Fault("the services cannot be restored: \(lastError)", isSure: false))
        }
        noteServingTasks(ReleaseTasks(release, seen))
        if let action = followTasks(release, seen, now: now) { return action }
        rolledOutSince = rolledOutSince ?? now
        return checkPages(release, seen, now: now)
    }

    /// Forgets the responses of tasks that have been replaced since.
    private mutating func noteServingTasks(_ tasks: ReleaseTasks) {
        guard tasks.serving != serving else { return }
        serving = tasks.serving
        rolledOutSince = nil
        pages = PageTrial()
    }

    func fail(_ fault: Release.Fault) -> Action {
        var fault = fault
        if isDisturbed { fault.isSure = false }
        return .record(.failed(fault))
    }

    /// Waits for the operator's command. If that has ended without a report, the services show how far it came.
    private mutating func awaitDeployment(_ release: Release, _ seen: Observation, now: Duration) -> Action {
        if seen.writer == .working { writerSeen = now }
        let isAwaited = seen.writer == .working || (seen.writer == .silent && now - writerSeen < Timeouts.silentWriter)
        isMoving = !isAwaited
        guard !isAwaited else { return .wait(nil) }
        if release.needsDeployment { return fail(Release.Fault("Docker could not start a container", isSure: false)) }
        if seen.services.isEmpty { return fail(Release.Fault("the deployment was interrupted", isSure: false)) }
        let tasks = ReleaseTasks(release, seen)
        if let job = tasks.runningJob, now - began < Timeouts.longestWork { return .wait("the job \(job) is running") }
        return .record(.deployed(isComplete: tasks.isDeployed))
    }

    /// Returns nil once all changed services have their new tasks.
    private mutating func followTasks(_ release: Release, _ seen: Observation, now: Duration) -> Action? {
        let tasks = ReleaseTasks(release, seen)
        var waiting: String?
        switch rollOut.next(tasks.listing, earlier: Set(release.known), checks: seen.checks) {
        case .failed(let failure): return respond(to: failure, release, tasks)
        case .waiting(let what): waiting = "waiting for \(what)"
        case .done: break
        }
        if let failure = tasks.failure { return respond(to: failure, release, tasks) }
        if now - began < Timeouts.longestWork, rollOut.isStarting || tasks.isWorking { worked = now }
        if let action = checkFirstReplicas(tasks, release, seen, now: now) { return action }
        if let change = release.image, phase == .checking {
            switch change.next(services: seen.services, tasks: tasks.new, serving: seen.tasks.filter(\.isServing)) {
            case .overtaken: return .record(.overtaken)
            case .write(let service):
                worked = now
                return seen.isLocked && !change.isRollback ? .wait(nil) : .writeImage(service: service)
            case .wait(let progress): waiting = progress
            case .done: break
            }
        }
        guard let waiting else { return nil }
        isMoving = rollOut.isStarting || tasks.runningJob != nil
        guard now - worked > tasks.deadline else { return .wait(waiting) }
        return fail(Release.Fault("its tasks did not start in time (\(waiting))", isSure: false))
    }

    /// The services whose other replicas wait for a check. While a release is undone, none does.
    func heldServices(in seen: Observation) -> [Docker.Service] {
        phase == .returning ? [] : seen.services.filter { $0.provenTasks != nil }
    }

    /// Checks the first new task of each held service, which gets no visitors. Returns nil if there is none yet.
    private mutating func checkFirstReplicas(
        _ tasks: ReleaseTasks,
        _ release: Release,
        _ seen: Observation,
        now: Duration
    ) -> Action? {
        let held: [Docker.Service] = heldServices(in: seen)
        let idle: [Docker.Service] = held.filter { $0.updateStatus?.state != .updating }
        if !idle.isEmpty, now - worked > Timeouts.idleHold { return .lift(idle.map(\.spec.name)) }
        guard !held.isEmpty else { return nil }
        guard held.allSatisfy(tasks.hasNewServingTask) else { return idle.isEmpty ? nil : .wait(nil) }
        worked = now
        return probeFirstReplicas(of: held, release, seen, now: now)
    }

    private func respond(to failure: RollOut.StartFailure, _ release: Release, _ tasks: ReleaseTasks) -> Action {
        let service = "\(release.stack)_\(failure.service)"
        let task: Docker.Task? = tasks.new.first { $0.id == failure.task }
        let isFalseStart: Bool = task?.isFalseStart == true
        if retries < Self.retryLimit {
            if phase == .returning || (isFalseStart && release.restores != nil) { return .startAgain(service: service) }
            if isFalseStart, release.deployment != nil, !release.isIncomplete {
                return .record(.startAgain(tasks: tasks.identifiers))
            }
        }
        var words: [String] = [failure.reason] + rollOut.explanation(of: failure.service)
        if let result = rollOut.lastResult(of: failure.service) { words.append("health check: \(result)") }
        let reason: String = words.joined(separator: "\n")
        let hasRun: Bool = task.map { $0.status?.state != .rejected && !$0.isFalseStart } ?? true
        let what = "\(service) failed to start: \(reason)"
        return fail(Release.Fault(what, service: service, task: failure.task, isSure: hasRun))
    }
}
