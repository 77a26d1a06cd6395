import AgentAPI
import Glibc
package import Hosts
import Planning
import Synchronization
import Systems

/// Performs one ``MoveRequest`` on the estate's first host.
struct MoveJob: Sendable {
    let context: MoveContext
    /// Takes the lock with this path, or else the estate's lock, until the job ends.
    var lock: @Sendable (LockHolder, String?) async throws -> Void = { try await ApplyLock.takeUntilExit($0, path: $1) }

    /// The lock that allows one move at a time. Earlier releases use the same file.
    private static let movesLock = "/run/trivet/moving.lock"

    private var request: MoveRequest { context.request }
    private var runner: CutOverRunner { CutOverRunner(context: context) }
    private var link: HostLink { HostLink(context: context) }
    private var files: MovedFiles { MovedFiles(context: context) }
    private var databases: DatabaseMove { DatabaseMove(context: context) }

    private var watches: [OldCopyWatch] { OldCopyWatch.all(like: context).filter { $0.server == request.server } }

    func run() async throws -> MoveReply {
        // The name becomes a directory, which `--finish` deletes.
        guard request.server.contains(where: { $0 != "." }) else {
            throw Failure(.invalid, "the old server has no usable host name", next: "use the form root@old.example")
        }
        try await excludeOtherMoves()
        do {
            return try await perform()
        } catch var failure as Failure {
            // The exit code for invalid input promises that nothing was changed.
            if failure.kind == .invalid { failure.kind = .refused }
            throw failure
        }
    }

    private func perform() async throws -> MoveReply {
        var reply = MoveReply()
        switch request.action {
        case .createKey: reply.publicKey = try await link.createKey()
        case .link(let login): try await link.open(login)
        case .locate: reply.location = try await locate()
        case .fetchImages: try await MovedImages(context: context).fetchAll()
        case .copy: reply.overwrite = try await copy()
        case .rehearse: reply.rehearsal = try await Rehearsal(context).run()
        case .cutOver: reply.outageSeconds = try await cutOver()
        case .review: try await review([OldCopyWatch(context: context)])
        case .follow:
            for watch in watches { try watch.suspend(request.plan.databases) }
            try await databases.follow()
        case .stopFollowing:
            try await databases.stopFollowing()
            for watch in watches { try await watch.resume(request.plan.databases) }
        case .finish:
            try await review(watches)
            try await Rehearsal(context).removeLeftovers()
            reply.leftovers = try await link.remove()
        }
        return reply
    }

    private func excludeOtherMoves() async throws {
        switch request.action {
        case .createKey, .link: return
        default: break
        }
        do {
            try await lock(request.lockHolder, Self.movesLock)
        } catch let failure as Failure where failure.kind == .locked {
            throw Failure(.locked, "another move is under way", words: failure.what, next: failure.next)
        }
    }

    /// An old server that cannot be searched does not stop the job, because it may be gone or compromised.
    private func review(_ watches: [OldCopyWatch]) async throws {
        for watch in watches {
            guard let error = try await watch.review(accepted: request.accepted) else { continue }
            context.say("! the old copy could not be searched for later writes: \(error)")
        }
    }

    private func lockEstate() async throws { try await lock(request.lockHolder, nil) }

    private func locate() async throws -> MoveSide {
        let side = try await runner.locate { try await lockEstate() }
        try await Rehearsal(context).removeLeftovers()
        if side == request.source {
            try await databases.refuseVersionedTables()
            try await files.checkSpace()
            try await context.requireSpace(kilobytes: databases.kilobytesNeeded(), at: "/var/lib/mysql")
        }
        return side
    }

    /// Guards against a move by somebody else since the previous job. A copy would then overwrite the live data.
    private func requireSource(_ side: MoveSide) throws {
        guard side != request.source else { return }
        throw Failure(.refused, "\(request.app) has moved meanwhile", next: MoveContext.again)
    }

    private func copy() async throws -> MoveDecision? {
        try requireSource(await runner.locate { try await lockEstate() })
        return try await TargetGuard(files: files, databases: databases).copy {
            if !request.isBack { try await link.admitVisitors() }
            try await OldApplication(context: context).prepare()
        }
    }

    /// Returns the length of the outage in seconds.
    private func cutOver() async throws -> Double {
        try await lockEstate()
        try requireSource(await runner.locate())
        let outage = try await runner.move()
        let detail = "moved to \(context.title(of: request.target))"
        let note = JournalNote(who: request.operatorName, what: "trivet move", subject: request.app, detail: detail)
        // The move has succeeded even if the journal misses it.
        _ = try? await context.hosts.ask(JournalAPI.record, note, within: 5)
        return (outage / Duration.milliseconds(100)).rounded() / 10
    }
}

extension MoveRequest: HostJob {
    package typealias Event = String
    package static let name = "move"

    package func run(in job: HostJobContext<String>) async throws -> MoveReply {
        var context = MoveContext(request: self)
        context.send = { agentRequest in
            let response = Mutex("")
            try await job.agent?.send(agentRequest) { chunk in response.withLock { $0 += chunk } }
            return response.withLock { $0 }
        }
        context.say = { line in
            // A copy can take hours and can be resumed, so it ends once the operator has left.
            if !job.report(line), action == .copy || action == .fetchImages { _exit(1) }
        }
        do { return try await MoveJob(context: context).run() } catch { throw Failure.of(error, while: "the move") }
    }

    /// Searches every watched old copy for writes, and stores the results for the agent.
    package static func watchOldCopies() async throws {
        let model = MoveContext(request: MoveRequest(action: .review, app: "", server: ""))
        for watch in OldCopyWatch.all(like: model) { _ = try await watch.check(isThorough: false) }
    }

    var lockHolder: LockHolder {
        var holder = LockHolder(who: operatorName, what: "trivet move \(app)")
        holder.host = host
        return holder
    }
}
