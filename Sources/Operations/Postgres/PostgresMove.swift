import DataStores
import EngineTypes
import Estate
import Planning
import Systems
import Workspace

/// Moves a database between a stack's own server and the estate's, and deploys the stack's files that go with that.
package struct PostgresMove: Workflow {
    /// What the hosts have, and what is left to do.
    private struct Situation: Sendable {
        var hold: ServiceHold
        var progress: PostgresMoveRequest.Progress
        var needsCopy: Bool
    }

    private let access: PostgresAccess
    private let request: PostgresMoveRequest
    private let database: String
    private let swap: PendingSwap
    private let design: Design
    private let timeout: Int

    package var context: OperationContext { access.context }

    package init(_ request: PostgresMoveRequest, in context: OperationContext, timeout: Int) async throws {
        access = try PostgresAccess(context)
        var design = try await Deployment(context).design(of: request.stack)
        database = try request.database(of: design.stacks[0], in: design.estate)
        swap = request.swap(of: database)
        design.ownSwap = swap
        self.design = design
        self.request = request
        self.timeout = timeout
    }

    package func confirmAndRun(allowsRemovals: Bool) async throws {
        try await connections.withAll(design.estate.hosts) { hosts in
            let situation = try await situation(on: hosts)
            try await deployment(on: hosts, in: context, allowsRemovals: allowsRemovals).preview()
            for line in try await steps(in: situation, on: hosts) { say("  \(line)") }
        }
        try dialogue.agree("Move it?", otherwise: "nothing was moved")
        try await change(request.service, by: "trivet db move") { hosts in
            try await run(in: situation(on: hosts), on: hosts)
        }
    }

    private func situation(on hosts: any OpenHosts) async throws -> Situation {
        let store = try storeAccess(through: hosts)
        let services = try await store.services()
        let members = services.filter { $0.spec.labels?[Labels.stack] == request.stack }
        let stoppable = members.filter { !$0.isJob && $0.spec.mode?.replicated != nil }.map(\.spec.name)
        let client = PostgresClient(access.cluster, from: try await access.primary().name, of: hosts)
        let exists = try await client.contents().database(named: database) != nil
        guard exists || request.isBack else {
            throw Failure(.refused, "the database \(database) does not exist yet", next: "trivet apply --skip stacks")
        }
        let progress = PostgresMoveRequest.Progress(
            pending: PendingSwap.all(among: members).first(where: swap.finishes)?.move,
            hasService: members.contains { $0.spec.name == request.service },
            estateHasData: exists ? try await !client.isEmpty(database) : false
        )
        let names = stoppable.filter { $0 != request.service }
        return Situation(
            hold: ServiceHold(names: names, swap: swap, access: store, timeout: .seconds(timeout)),
            progress: progress,
            needsCopy: try request.needsCopy(of: database, after: progress)
        )
    }

    private func steps(in situation: Situation, on hosts: any OpenHosts) async throws -> [String] {
        guard situation.needsCopy else { return ["~ \(request.stack): start it again; its data is in place"] }
        let stop = "~ \(request.stack): stop it while the data is copied"
        guard request.isBack else {
            let copy = try await copy(on: hosts)
            try copy.inContainer.expectData()
            let replaced = "! \(database) already has data, which is kept under another name"
            return [
                stop, "+ \(database): a copy of the database \(copy.inContainer.name.visible) in \(request.service)",
            ]
                + (situation.progress.estateHasData ? [replaced] : []) + copy.differences.map { "! \($0)" }
        }
        let isInUse = situation.progress.hasService && situation.progress.pending == nil
        return [
            stop, "~ \(request.service): replace its data with \(database), and keep the old data under another name",
            "~ \(database): keep it under another name",
        ] + (isInUse ? ["! \(request.service) is already running, so it may have rows that \(database) lacks"] : [])
    }

    private func run(in situation: Situation, on hosts: any OpenHosts) async throws -> String {
        if situation.needsCopy, !request.isBack {
            let copy = try await copy(on: hosts)
            try await copy.rehearse()
            try await prepare(situation) { try await copy.toEstate() }
        } else if situation.needsCopy {
            try await prepare(situation) {}
        }
        do {
            try await deployment(on: hosts, in: context.agreed, allowsRemovals: true).perform(what: "trivet db move")
            if situation.needsCopy, request.isBack { try await copy(on: hosts, within: timeout).back() }
        } catch {
            throw stopped(by: error)
        }
        let failures = await situation.hold.release()
        guard failures.isEmpty else {
            say(outcome)
            throw Failures(all: failures)
        }
        await warnAboutRoutes(on: hosts)
        if !request.isBack { try await warnIfUnused() }
        return outcome
    }

    /// Stops the stack and does the work that precedes its deployment. After a failure, the stack runs as before, unless
    /// an earlier attempt may have deployed it.
    private func prepare(_ situation: Situation, _ work: () async throws -> Void) async throws {
        do {
            try await situation.hold.stop {
                say("\($0) is stopped; if this is interrupted, `\(swap.command)` finishes it")
            }
            try await work()
        } catch {
            guard situation.progress.pending == nil else { throw stopped(by: error) }
            throw Failures(all: causes(of: error) + (await situation.hold.release()))
        }
    }

    private func stopped(by error: any Error) -> Failures {
        let (files, option) = request.isBack ? ("new", "") : ("previous", " --back")
        let failure = Failure(
            .failed,
            "the move did not finish, so the stack \(request.stack) stays stopped; no data is lost",
            next: "run `\(swap.command)` again. To give up, restore the stack's \(files) files and run "
                + "`trivet db move \(request.service) \(database)\(option)`"
        )
        return Failures(all: causes(of: error) + [failure])
    }

    private func causes(of error: any Error) -> [Failure] {
        (error as? Failures)?.all ?? [Failure.of(error, while: "moving the data of \(request.service)")]
    }

    private var outcome: String {
        guard !request.isBack else {
            return "the data is back in \(request.service); remove \(database) from the estate file"
        }
        return
            "the data is now in \(database), and the volume of \(request.service) is kept. To go back, restore the stack's "
            + "files and run `trivet db move \(request.service) \(database) --back`"
    }

    private func warnAboutRoutes(on hosts: any OpenHosts) async {
        guard let host = hosts.reachable.first, let routes = design.estate.stack(named: request.stack)?.routes else {
            return
        }
        let follower = RouteFollower(asking: host, of: hosts, time: time)
        for problem in await follower.problems(at: Set(routes.map(\.key.description)), report: { say($0) }) {
            say("note: \(problem)")
        }
    }

    /// A service without a health check counts as running even if it cannot log in.
    private func warnIfUnused() async throws {
        try await time.poll(within: .seconds(10), every: .seconds(1)) { () -> PollResult<Void> in
            let sessions = (try? await access.sessions()) ?? []
            return sessions.contains { $0.database == database } ? .done(()) : .waiting(nil)
        } late: { _ in
            say("note: no service has connected to \(database) yet, so open the application and check that it works")
        }
    }

    private func deployment(on hosts: any OpenHosts, in context: OperationContext, allowsRemovals: Bool) -> ApplyRun {
        ApplyRun(
            context: context,
            intent: design,
            sessions: hosts,
            timeout: timeout,
            needsOnlyOneHost: true,
            allowsRemovals: allowsRemovals
        )
    }

    /// - Parameter seconds: how long the container's server may take to start.
    private func copy(on hosts: any OpenHosts, within seconds: Int = 0) async throws -> PostgresCopy {
        let deadline = time.now() + .seconds(seconds)
        while true {
            do {
                return try await PostgresCopy(request, database: database, of: access, through: hosts)
            } catch let failure as Failure where failure.kind == .refused && time.now() < deadline {
                try await time.sleep(.seconds(2))
            }
        }
    }
}
