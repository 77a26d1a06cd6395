import AgentAPI
import DataStores
import EngineTypes
import Escaping
import Estate
import FoundationEssentials
import Planning
import Systems
import Workspace

extension PostgresMove {
    /// Copies the database to the server that the stack does not use yet.
    struct DatabaseCopyStep: SwapStep {
        let move: PostgresMove
        let progress: PostgresMoveRequest.Progress
        var copy: PostgresCopy?

        /// The preparation deploys a service or creates a database.
        var preparesUnderLock: Bool { true }

        func describe(via access: SwapAccess) async throws -> [String] {
            let (service, database) = (move.request.service, move.database)
            guard !move.request.isBack else {
                let change =
                    "  ~ \(service): replace its data with \(database), and keep the old data under another name"
                guard progress.hasService, progress.pending == nil else { return [change] }
                return [change, "  ! \(service) is already running, so it may have rows that \(database) lacks"]
            }
            let copy = try await connect(via: access)
            try copy.inContainer.expectMovable()
            let addition = "  + \(database): a copy of the database \(copy.inContainer.name.visible) in \(service)"
            let replaced: [String] = progress.estateHasData ? ["\(database) already has data, which is kept aside"] : []
            return [addition] + (replaced + copy.differences).map { "  ! \($0)" }
        }

        mutating func prepare(via access: SwapAccess) async throws {
            guard move.request.isBack else {
                let copy = try await connect(via: access)
                self.copy = copy
                return try await copy.rehearse()
            }
            // The container starts alone, so that no job or client of the stack works on its outdated data.
            var server = move.deployment(on: access.sessions, in: access.context.agreed)
            server.intent.stacks[0].onlyService = move.request.service.bytes(after: "_")
            try await server.perform(what: "trivet db move")
            copy = try await connect(via: access, within: move.timeout)
        }

        /// The stack still uses the source, which is only read, so a failed copy leaves its data unchanged.
        func exchange(via access: SwapAccess) async -> SwapResult {
            do {
                if move.request.isBack { try await copy?.back() } else { try await copy?.toEstate() }
                return .changed(nil)
            } catch {
                return .unchanged(after: error)
            }
        }

        /// Removes a container that the move has started, because a later move would take it for the current data.
        func discard(via access: SwapAccess) async {
            guard move.request.isBack, !progress.hasService else { return }
            let manager = SwarmState.manager(among: access.hosts, seen: await SwarmState.read(access.hosts))
            let removal = Command("docker", ["service", "rm", move.request.service])
            if let manager { _ = try? await access.hosts.run(removal, on: manager) }
        }

        /// - Parameter seconds: how long the container's server may take to start.
        private func connect(via access: SwapAccess, within seconds: Int = 0) async throws -> PostgresCopy {
            let time = access.time
            let deadline = time.now() + .seconds(seconds)
            while true {
                do {
                    let hosts = access.sessions
                    var copy = try await PostgresCopy(
                        move.request,
                        database: move.database,
                        of: move.access,
                        through: hosts
                    )
                    copy.isStopping = { access.isStopping }
                    return copy
                } catch let failure as Failure where failure.kind == .refused && time.now() < deadline {
                    guard !access.isStopping else { throw Failure(.interrupted, "interrupted: nothing was moved") }
                    try await time.sleep(.seconds(2))
                }
            }
        }
    }

    /// Renames the estate's database after a move back, so that nothing keeps writing to it or moves it once more.
    struct RetirementStep: SwapStep {
        let move: PostgresMove

        func describe(via access: SwapAccess) async -> [String] { ["  ~ \(move.database): keep it under another name"] }

        func exchange(via access: SwapAccess) async throws -> SwapResult {
            let retired = LocalTime.replaced(move.database, at: Date()).replacingBytes("_replaced_", with: "_moved_")
            try await move.client(on: access.sessions).rename([(move.database, retired)])
            access.say("the estate's database is kept as \(retired)")
            return .changed(nil)
        }
    }

    /// Deploys the stack's files, which lead its services to the moved data.
    struct DeploymentStep: SwapStep {
        let move: PostgresMove
        /// The state from which the plan was made.
        let progress: PostgresMoveRequest.Progress
        /// The volumes of the database's service, if the Swarm has it.
        let volumes: [String]
        let allowsRemovals: Bool

        /// The deployment prints its own plan, because it may have to ask about removals.
        func describe(via access: SwapAccess) async throws -> [String] {
            var deployment = move.deployment(on: access.sessions, in: access.context)
            deployment.allowsRemovals = allowsRemovals
            try await deployment.preview()
            return []
        }

        func check(via access: SwapAccess) async throws {
            let services = try await access.store.services()
            guard try await move.progress(among: services, on: access.hosts) != progress else { return }
            throw SwapPlan.outdated(move.request.service, refusal: "nothing was moved")
        }

        func exchange(via access: SwapAccess) async throws -> SwapResult {
            try await move.updateMarks(in: volumes, on: access.sessions)
            try await move.deployment(on: access.sessions, in: access.context.agreed).perform(what: "trivet db move")
            return .changed(nil)
        }

        func finish(via access: SwapAccess) async {
            await move.requestBackups(on: access.sessions)
            await move.warnAboutRoutes(on: access.sessions)
            if !move.request.isBack { try? await move.warnIfUnused() }
        }
    }
}

/// The work around the deployment.
extension PostgresMove {
    /// Records whether the container's volumes are outdated, so that no plain deployment starts the stack on them.
    private func updateMarks(in used: [String], on hosts: any OpenHosts) async throws {
        let volumes = DatabaseVolumes(hosts: hosts)
        let mounted = design.stacks[0].mountedVolumes
        if request.isBack {
            try await volumes.removeMarks(of: request.service, from: mounted, in: design.estate)
        } else {
            let left = used.filter { !mounted.contains($0) }
            try await volumes.mark(left, of: request.service, movedTo: database, in: design.estate)
        }
    }

    /// The newest backups of the move's destination may have the rows from before an earlier move.
    private func requestBackups(on hosts: any OpenHosts) async {
        let data = StackData(design.stacks[0], in: design.estate)
        let report: EstateBackups? = try? await hosts.ask(BackupsAPI.estate)
        let volumes: [BackupItem] = (report?.items ?? []).filter { $0.kind == .volume && data.contains($0) }
        let moved = request.isBack ? BackupItem(.dump, request.service) : BackupItem(.postgres, database)
        // The move has succeeded even if no agent takes the request, and the schedule saves the data later.
        _ = try? await hosts.ask(BackupsAPI.request, [moved] + volumes, within: 30)
    }

    private func warnAboutRoutes(on hosts: any OpenHosts) async {
        guard let host = hosts.reachable.first, let spec = design.estate.stack(named: request.stack) else { return }
        let follower = RouteFollower(asking: host, of: hosts, time: time)
        for problem in await follower.problems(at: Set(spec.routes.map(\.key.description)), report: { say($0) }) {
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
}
