import AgentAPI
import Estate
import Planning
import Synchronization
import Systems

/// Makes each deployment of a plan a release: it announces the deployment to an agent, and reports its end.
final class StackReleases: Sendable {
    struct Entry: Sendable {
        var terms: ReleaseTerms
        var manager: String
        var isReported = false
        /// The report that no agent has accepted yet.
        var undelivered: DeploymentReport?
        /// The error with which the deployment has ended.
        var failure: Failure?
    }

    /// The agent may have been started by the same apply a moment ago.
    private static let patience = Duration.seconds(20)

    private let origin: ReleaseOrigin
    /// The reason why no rollback may pass the release, by stack.
    private let barriers: [String: String]
    private let isFinal: Bool
    private let time: Stopwatch
    private let entries = Mutex<[String: Entry]>([:])

    /// - Parameter isFinal: see ``DeploymentRequest/isFinal``.
    init(
        by origin: ReleaseOrigin = ReleaseOrigin(.deployment, who: "operator"),
        barriers: [String: String] = [:],
        isFinal: Bool = false,
        time: Stopwatch = Stopwatch()
    ) {
        self.origin = origin
        self.barriers = barriers
        self.isFinal = isFinal
        self.time = time
    }

    /// The releases whose deployment has ended, by stack.
    var reported: [String: Entry] { entries.withLock { $0.filter(\.value.isReported) } }

    /// Begins a stack's release, unless it has begun. Nothing of the stack may change before this has succeeded.
    @discardableResult
    func announce(_ stack: Stack, _ change: Change, on manager: String, _ hosts: any HostAccess) async throws
        -> ReleaseTerms
    {
        if let entry = entries.withLock({ $0[stack.name] }) { return entry.terms }
        var announcement = ReleaseAnnouncement(stack, change: change, on: manager, by: origin)
        announcement.barrier = barriers[stack.name]
        announcement.deployment.isFinal = isFinal
        do {
            let terms = try await persistently {
                try await hosts.ask(ReleasesAPI.announce, announcement, of: [manager], within: 180)
            }
            entries.withLock { $0[stack.name] = Entry(terms: terms, manager: manager) }
            return terms
        } catch {
            let cause = Failure.of(error, while: "beginning the release")
            throw Failure(
                .refused,
                "the stack \(stack.name) was not deployed, because the agent could not begin its release",
                host: manager,
                words: [cause.what, cause.words].compactMap { $0 }.joined(separator: "\n"),
                next: "fix what `trivet status` shows, then run `trivet apply`, which also upgrades the agents"
            )
        }
    }

    /// Deploys a stack as a release.
    func deploy(
        _ stack: Stack,
        _ planned: Change,
        on manager: String,
        _ hosts: any HostAccess,
        report: @escaping Reporter
    )
        async throws
    {
        var change = planned
        change.release = try await announce(stack, planned, on: manager, hosts)
        do {
            try await hosts.apply(.stack(stack), change, system: StacksSystem.name, on: manager, report: report)
        } catch {
            var failure = Failure.of(error, while: "deploying the stack \(stack.name)").on(manager)
            // The host may still be deploying, or a job still running. The leader's agent finds out how that ends.
            if failure.isLostResponse {
                entries.withLock { if $0[stack.name]?.isReported == false { $0[stack.name] = nil } }
                failure.what += "; the agents go on checking the release, and roll it back if it fails"
            } else {
                await end(stack.name, with: failure, hosts)
            }
            throw failure
        }
        await end(stack.name, with: nil, hosts)
    }

    /// Gives up the releases whose stacks the plan has not come to deploy, so that their edits are undone.
    func abandonRest(_ hosts: any HostAccess) async {
        for stack in entries.withLock({ $0.filter { !$0.value.isReported }.keys.sorted() }) {
            await end(stack, with: Failure(.refused, "the stack \(stack) was not deployed"), hosts)
        }
    }

    private func end(_ stack: String, with failure: Failure?, _ hosts: any HostAccess) async {
        entries.withLock { entries in
            guard let number = entries[stack]?.terms.number else { return }
            entries[stack]?.isReported = true
            entries[stack]?.failure = failure
            entries[stack]?.undelivered = DeploymentReport(stack: stack, number: number, failure: failure?.what)
        }
        await deliverReport(of: stack, hosts)
    }

    /// Sends a stack's report, unless an agent has it. Without it, the leader's agent waits until this command has ended.
    func deliverReport(of stack: String, _ hosts: any HostAccess) async {
        guard let entry = entries.withLock({ $0[stack] }), let report = entry.undelivered else { return }
        let order: [String] = [entry.manager] + hosts.reachable.filter { $0 != entry.manager }
        guard (try? await hosts.ask(ReleasesAPI.report, report, of: order, within: 30)) != nil else { return }
        entries.withLock { $0[stack]?.undelivered = nil }
    }

    private func persistently<Value>(_ request: () async throws -> Value) async throws -> Value {
        let end: Duration = time.now() + Self.patience
        while true {
            do { return try await request() } catch let failure as Failure
                where failure.isLostResponse && time.now() < end
            {
                try await time.sleep(.milliseconds(300))
            }
        }
    }
}

extension Plan.Step {
    /// Whether the step deploys a stack. New registry logins alone make no release.
    var isRelease: Bool { resource.kind == Stack.kind && change.action != .remove && change.loginUpdates == nil }
}
