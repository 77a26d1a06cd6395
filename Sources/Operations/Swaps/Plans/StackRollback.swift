import AgentAPI
import DataStores
import EngineTypes
import Estate
import Planning
package import Systems
import Workspace

/// Returns a stack to an earlier release. It needs none of the stack's files, because the Swarm keeps the releases.
package struct StackRollback: Workflow {
    private static let timeout = Duration.seconds(300)
    /// The time that the pages get after a rollback that the agent could not check.
    private static let pageTimeout = Duration.seconds(60)

    package let context: OperationContext
    let stack: String

    package init(_ context: OperationContext, of stack: String) {
        self.context = context
        self.stack = stack
    }

    /// Returns the kept releases, newest first.
    package func releases() async throws -> [ReleaseSummary] {
        try await connections.withAll(workspace.draft().hosts) { hosts in
            try await history(on: hosts).history.summaries
        }
    }

    /// - Parameter number: the release to return to, or nil for the one before the live one.
    package func run(to number: Int?, withData: Bool) async throws {
        guard !withData else { return try await runWithData(to: number) }
        try await connections.withAll(workspace.draft().hosts) { hosts in
            let (history, manager) = try await history(on: hosts)
            let target = try history.target(number, withData: false)
            if number == nil { try confirmSecondStep(to: target, in: history) }
            try confirmEarlierSecrets(of: target, in: history)
            try await lock(hosts, for: "trivet rollback \(stack)")
            try await release(target.number, withData: false, on: manager, hosts.reconnecting)
            try await awaitPages(of: target.number, hosts.reconnecting)
            say(
                "\(stack) runs release \(target.number) again. The next `trivet apply` deploys the stack's files again."
            )
        }
    }

    /// A script that rolls back after a failed deployment, or a repeated command, must not go back twice unnoticed.
    private func confirmSecondStep(to target: Release, in history: ReleaseHistory) throws {
        guard history.hasGoneBack, let latest = history.latest else { return }
        say("\(stack) has been rolled back already, to release \(latest.restores ?? latest.previous ?? 0).")
        try dialogue.agree("Go further back, to release \(target.number)?", otherwise: "nothing was rolled back")
    }

    /// A secret may have been replaced because it has leaked.
    private func confirmEarlierSecrets(of target: Release, in history: ReleaseHistory) throws {
        let names: [String] = target.secrets(replacedIn: history[history.current])
        guard !names.isEmpty else { return }
        say("Release \(target.number) has earlier values of these secrets: \(names.joined(separator: ", ")).")
        try dialogue.agree("Bring those values back?", otherwise: "nothing was rolled back")
    }

    private func history(on hosts: any HostAccess) async throws -> (history: ReleaseHistory, manager: String) {
        let names: [String] = try workspace.draft().stacks.map(\.name)
        guard let manager = SwarmState.manager(among: hosts, seen: await SwarmState.read(hosts)) else {
            throw hosts.failures.first
                ?? Failure(.unreachable, "no Swarm manager with a quorum can be reached", next: "trivet status")
        }
        let unknown = Failure.unknown("the estate has no stack", [stack], among: names)
        guard Names.isStack(stack) else { throw unknown }
        let history = try await hosts.ask(ReleasesAPI.history.query("stack", stack), of: [manager], within: 20)
        guard history.latest != nil || names.contains(stack) else { throw unknown }
        return (history, manager)
    }

    /// Asks the agent for the rollback, and throws its refusals.
    private func request(_ target: Int, withData: Bool, isTrial: Bool, on manager: String, _ hosts: any HostAccess)
        async throws -> RollbackReply
    {
        var request = RollbackRequest(stack: stack, target: target, who: dialogue.operatorName, withData: withData)
        request.isTrial = isTrial
        let reply = try await hosts.ask(ReleasesAPI.rollBack, request, of: [manager], within: 180)
        guard reply.refusals.isEmpty else { throw Failures(all: reply.refusals) }
        return reply
    }

    /// Makes the release that returns to an earlier one, and waits for it.
    private func release(_ target: Int, withData: Bool, on manager: String, _ hosts: any HostAccess) async throws {
        let reply = try await request(target, withData: withData, isTrial: false, on: manager, hosts)
        if !withData { say(describe(reply, target)) }
        let interrupts = dialogue.catchInterrupts(isWatching: !withData)
        let follower = ReleaseFollower(
            hosts: hosts,
            time: time,
            timeout: Self.timeout,
            isStopping: { interrupts.stopping }
        ) {
            say("  \($0.visible)")
        }
        let last: ReleaseProgress? = try await dialogue.whileBusy {
            await follower.follow([stack: reply.number ?? 0], asking: manager)[stack]
        }
        guard let last, last.release.result != nil else {
            throw ReleaseProgress.unfinished(last, of: stack, isInterrupted: interrupts.stopping)
        }
        if let failure = last.failure { throw failure }
        for remark in last.remarks { say("  \(remark.visible)") }
    }

    private func describe(_ reply: RollbackReply, _ target: Int) -> String {
        let changes: String = reply.changes.isEmpty ? "" : " (\(reply.changes.joined(separator: "; ").visible))"
        return "\(stack): back to release \(target)\(changes)"
    }

    /// Throws unless the stack's front pages come to work.
    private func awaitPages(of target: Int, _ hosts: any HostAccess) async throws {
        let route = ReleasesAPI.failingPages.query("stack", stack)
        try await time.poll(within: Self.pageTimeout, every: .seconds(1), telling: { say("  \($0)") }) {
            () -> PollResult<Void> in
            let failing: [String] = (try? await hosts.ask(route, within: 40)) ?? ["no agent responds"]
            return failing.isEmpty ? .done(()) : .waiting(failing.joined(separator: "; ").visible)
        } late: {
            let next = "read `trivet logs \(stack)`, or choose another release from `trivet rollback \(stack) --list`"
            throw Failure(.refused, "\(stack) runs release \(target) again, but \($0)", next: next)
        }
    }

    private func runWithData(to number: Int?) async throws {
        let (target, point, line) = try await withStoreAccess { access -> (Int, RestorePoint?, String) in
            let (history, manager) = try await history(on: access.hosts)
            let services: [Docker.Service] = try await access.services()
            // An interrupted rollback is finished, although the default may lead elsewhere by now.
            let unfinished: Int? = PendingSwap.all(among: services).first { $0.name == stack }?.release
            let release: Release = try history.target(number ?? unfinished, withData: true)
            try confirmEarlierSecrets(of: release, in: history)
            let target: Int = release.number
            let reply = try await request(target, withData: true, isTrial: true, on: manager, access.hosts)
            return (target, history.successor(of: target)?.restorePoint, describe(reply, target))
        }
        guard let point else {
            throw Failure(
                .refused,
                "\(stack) had no volume or database when release \(target) was replaced, so it has no data to go back to",
                next: "trivet rollback \(stack) --to \(target)"
            )
        }
        let version = DataRollback.Version(
            subject: stack,
            stack: stack,
            release: target,
            line: line,
            summary: "release \(target)"
        ) { access in
            let manager = try await history(on: access.hosts).manager
            _ = try await request(target, withData: true, isTrial: true, on: manager, access.hosts)
        } restore: { access in
            try await release(target, withData: true, on: history(on: access.hosts).manager, access.hosts)
        }
        try await DataRollback(context: context, version: version, point: point).plan().run(in: context)
        try await withStoreAccess { try await awaitPages(of: target, $0.hosts) }
    }
}
