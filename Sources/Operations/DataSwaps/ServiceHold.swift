import DataStores
import EngineTypes
import Estate
import Planning
import Systems

/// Stops services while their data is exchanged. A label in the Swarm tells them from services that the operator has paused, so a later run
/// can start what an interrupted run has stopped.
struct ServiceHold: Sendable {
    let names: [String]
    let swap: PendingSwap
    let access: StoreAccess
    /// The time that each service gets to stop, and to run again.
    var timeout = Duration.seconds(300)

    /// - Parameter willStop: runs before each service stops, and may throw.
    func stop(willStop: (String) throws -> Void = { _ in }) async throws {
        guard !names.isEmpty else { return }
        let changer = try await changer()
        let services = try await services(changer).filter { names.contains($0.name) }
        // A global service is refused before any other has stopped.
        for service in services { _ = try ServiceChange.hold(swap).command(for: service) }
        try await awaitEndOfTasks(where: isJobOnData)
        // Services without tasks are held too, because `resume`, `scale` or a scheduled job could start them.
        for service in services {
            if service.replicas == 0, service.paused == nil, swap.kind == .replacement {
                access.say("\(service.name) has no tasks: `trivet apply` gives it those of its Compose file")
            }
            try willStop(service.name)
            try await changer.perform(.hold(swap), on: service.name, within: timeout)
        }
        // A job may have begun meanwhile, and the tasks that an interrupted run has stopped may still be ending.
        try await awaitEndOfTasks { names.contains($0.spec.name) || isJobOnData($0) }
    }

    /// Starts all held services at once, because one may need another to become healthy.
    ///
    /// - Returns: a failure for each service that does not run again.
    func release() async -> [Failure] {
        guard !names.isEmpty else { return [] }
        do {
            let changer = try await changer()
            let held = try await services(changer).filter { $0.hold?.swaps.contains(where: swap.finishes) == true }
            return await withTaskGroup(of: Failure?.self) { group in
                for service in held { group.addTask { await start(service.name, by: changer) } }
                var failures: [Failure] = []
                for await case let failure? in group { failures.append(failure) }
                return failures
            }
        } catch {
            return [Failure.of(error, while: "starting \(names.joined(separator: ", "))")]
        }
    }

    private func isJobOnData(_ service: Docker.Service) -> Bool {
        let scheduled = access.estate.jobs.first { $0.name == service.spec.labels?[Labels.job] }
        return service.isJob && (swap.affects(service) || swap.stacks.contains { $0 == scheduled?.stack })
    }

    /// Jobs are never stopped, because a migration that is cut off may be impossible to repeat.
    private func awaitEndOfTasks(where isWanted: (Docker.Service) -> Bool) async throws {
        let host = SwarmState.manager(among: access.hosts, seen: await SwarmState.read(access.hosts))
        guard let host else {
            throw Failure(.unreachable, "no Swarm manager with a quorum can be seen", next: "trivet status")
        }
        let manager = SwarmManager(host, of: access.hosts)
        try await access.time.poll(within: timeout, every: .seconds(1), telling: { access.say("waiting for \($0)") }) {
            () -> PollResult<Void> in
            let tasks = try await manager.listing(where: isWanted).tasks.filter(\.mayUseData)
            guard !tasks.isEmpty else { return .done(()) }
            guard !access.isStopping() else {
                throw Failure(.interrupted, "\(swap.title) was stopped as you asked", next: swap.command)
            }
            return .waiting("\(Set(tasks.map(\.service)).sorted().joined(separator: ", ")) to end")
        } late: {
            throw Failure(
                .timeout,
                "\(swap.title) cannot go on while the data is in use: it has waited for \($0)",
                next: "`trivet ps` shows the tasks. When they have ended, run `\(swap.command)`"
            )
        }
    }

    private func start(_ name: String, by changer: ServiceChanger) async -> Failure? {
        do {
            let release = ServiceChange.release(swap)
            access.say(release.outcome(try await changer.perform(release, on: name, within: timeout)))
            return nil
        } catch {
            return Failure.of(error, while: "starting \(name)")
        }
    }

    private func services(_ changer: ServiceChanger) async throws -> [ServiceChange.Service] {
        try await changer.services().map(ServiceChange.Service.init).sorted { $0.name < $1.name }
    }

    private func changer() async throws -> ServiceChanger {
        try await ServiceChanger.find(among: access.hosts, time: access.time) { access.say($0) }
    }
}

extension SwarmListing.Task {
    /// Whether the task runs or is about to. Swarm keeps listing the tasks of a host that is down.
    fileprivate var mayUseData: Bool {
        guard let node, node.status?.state != .down, !hasEnded else { return false }
        return state == .running || desired == .running
    }
}
