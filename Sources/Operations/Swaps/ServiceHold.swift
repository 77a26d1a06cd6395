import DataStores
import EngineTypes
import Estate
import Planning
import Systems

/// Stops services while their data is swapped. A service label distinguishes them from services that the operator has
/// paused, so that a later run can start the services that an interrupted run stopped.
struct ServiceHold: Sendable {
    let names: [String]
    let swap: PendingSwap
    let access: StoreAccess
    /// The timeout for each service to stop, and again to start.
    var timeout = Duration.seconds(300)

    /// Stops the services that use the data being replaced, and waits until their tasks have ended.
    ///
    /// - Parameter willStop: runs before each service stops, and may throw.
    func stop(willStop: (String) throws -> Void = { _ in }) async throws {
        guard !names.isEmpty else { return }
        let changer = try await changer()
        let services = try await services(changer).filter { names.contains($0.name) }
        // Validate all services first, so that a global service is refused before any other has stopped.
        for service in services { _ = try ServiceChange.hold(swap).command(for: service) }
        try await awaitEndOfTasks(where: isJobOnData)
        // Label services without tasks as stopped too, because `resume`, `scale` or a scheduled job could otherwise
        // start them while their data is replaced.
        for service in services {
            if service.replicas == 0, service.paused == nil, swap.kind == .replacement {
                access.say(
                    "\(service.name) has no tasks; run `trivet apply` to restore the replica count from its Compose file"
                )
            }
            try willStop(service.name)
            try await changer.perform(.hold(swap), on: service.name, within: timeout)
        }
        // Wait for tasks to end once more: a job may have started meanwhile, and tasks that an interrupted command
        // stopped may still be shutting down.
        try await awaitEndOfTasks { names.contains($0.spec.name) || isJobOnData($0) }
    }

    /// Starts the services that were stopped for the data replacement. They start together, because one may need
    /// another to become healthy.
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
        let stack = scheduled?.stack ?? service.spec.labels?[Labels.oneOff]
        return service.isJob && (swap.affects(service) || swap.stacks.contains { $0 == stack })
    }

    /// Waits for the matching tasks to end. Jobs are never stopped, because an interrupted migration may not be
    /// repeatable.
    private func awaitEndOfTasks(where isWanted: (Docker.Service) -> Bool) async throws {
        let host = SwarmState.manager(among: access.hosts, seen: await SwarmState.read(access.hosts))
        guard let host else {
            throw Failure(.unreachable, "no Swarm manager with a quorum is reachable", next: "trivet status")
        }
        let manager = SwarmManager(host, of: access.hosts)
        try await access.time.poll(within: timeout, every: .seconds(1), telling: { access.say("waiting for \($0)") }) {
            () -> PollResult<Void> in
            let tasks = try await manager.listing(where: isWanted).tasks.filter(\.mayUseData)
            guard !tasks.isEmpty else { return .done(()) }
            guard !access.isStopping() else {
                throw Failure(.interrupted, "\(swap.title) was interrupted", next: swap.command)
            }
            return .waiting("\(Set(tasks.map(\.service)).sorted().joined(separator: ", ")) to end")
        } late: {
            throw Failure(
                .timeout,
                "\(swap.title) cannot continue while the data is in use: timed out waiting for \($0)",
                next: "check the tasks with `trivet ps`. When they have ended, run `\(swap.command)`"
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
    /// Whether the task is running or about to run. Tasks on a host that is down do not count, although Swarm lists
    /// them.
    fileprivate var mayUseData: Bool {
        guard let node, node.status?.state != .down, !hasEnded else { return false }
        return state == .running || desired == .running
    }
}
