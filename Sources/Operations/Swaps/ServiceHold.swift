import DataStores
import EngineTypes
import Estate
import Planning
import Systems

/// Stops services while their data is swapped. A service label distinguishes them from services that the operator has
/// paused, so that a later run can start the services that an interrupted run stopped.
struct ServiceHold: Sendable {
    let swap: PendingSwap
    /// The services to stop.
    let names: [String]
    /// The record of an interrupted attempt that this swap finishes.
    let earlier: PendingSwap?
    /// The timeout for each service to stop, and again to start.
    private let timeout: Duration
    private let users: @Sendable ([Docker.Service]) throws -> [String]

    /// Throws if a service cannot be stopped, or if another swap must finish first.
    ///
    /// - Parameter users: chooses the services to stop. Jobs are only awaited, because a restart would run them again.
    init(
        for swap: PendingSwap,
        among services: [Docker.Service],
        timeout: Duration = .seconds(300),
        stopping users: @escaping @Sendable ([Docker.Service]) throws -> [String]
    ) throws {
        let names: [String] = try users(services).sorted()
        for service in services where names.contains(service.spec.name) {
            _ = try ServiceChange.hold(swap).command(for: ServiceChange.Service(service))
        }
        let unfinished = PendingSwap.all(among: services)
        if let rival = unfinished.first(where: { swap.mustWait(for: $0) }) {
            throw Failure(
                .refused,
                "\(swap.title) cannot begin until \(rival.title) has finished",
                next: "run `\(rival.command)`, or give it up with `\(rival.commandsToGiveUp(among: services))`"
            )
        }
        self.earlier = unfinished.first { swap.finishes($0) }
        self.swap = swap
        self.names = names
        self.timeout = timeout
        self.users = users
    }

    /// Whether the same services would be stopped now, and no other attempt has begun or ended meanwhile.
    func isCurrent(among services: [Docker.Service]) throws -> Bool {
        let now = try ServiceHold(for: swap, among: services, stopping: users)
        return now.names == names && now.earlier == earlier
    }

    private var keepsServicesStopped: Bool { !names.isEmpty || earlier != nil }

    /// Returns the error that tells the operator how to go on after a swap has ended with data that may not be whole.
    func unfinished(wayBack: String?) -> Failure {
        let state = keepsServicesStopped ? ", and its services stay stopped" : ""
        let finishing = "run `\(swap.command)` to finish it"
        return Failure(
            .failed,
            "\(swap.title) did not finish, so \(swap.risk)\(state)",
            next: wayBack.map { "\(finishing). \($0)" } ?? finishing
        )
    }

    /// Stops the services, and waits until their tasks have ended.
    func stop(via access: StoreAccess) async throws {
        guard !names.isEmpty else { return }
        let changer = try await changer(access)
        let services = try await services(changer).filter { names.contains($0.name) }
        try await awaitEndOfTasks(via: access) { isJobOnData($0, in: access.estate) }
        // Label services without tasks as stopped too, because `resume`, `scale` or a scheduled job could otherwise
        // start them while their data is replaced.
        for service in services {
            if service.replicas == 0, service.paused == nil, swap.isReplacement {
                access.say(
                    "\(service.name) has no tasks; run `trivet apply` to restore the replica count from its Compose file"
                )
            }
            guard !access.isStopping() else { throw interruption }
            access.say("\(service.name) is stopped; if this is interrupted, `\(swap.command)` finishes it")
            try await changer.begin(.hold(swap), on: service)
        }
        // The services shut down together. A job may also have started meanwhile.
        try await awaitEndOfTasks(via: access) { names.contains($0.spec.name) || isJobOnData($0, in: access.estate) }
    }

    /// Starts the services that were stopped for the swap, and throws unless all of them run again. They start
    /// together, because one may need another to become healthy.
    func release(via access: StoreAccess) async throws {
        guard keepsServicesStopped else { return }
        let changer = try await changer(access)
        let held = try await services(changer).filter { $0.hold?.swaps.contains(where: swap.finishes) == true }
        let failures: [Failure] = await withTaskGroup(of: Failure?.self) { group in
            for service in held { group.addTask { await start(service.name, by: changer, access) } }
            var failures: [Failure] = []
            for await case let failure? in group { failures.append(failure) }
            return failures
        }
        guard failures.isEmpty else { throw Failures(all: failures) }
    }

    private var interruption: Failure { Failure(.interrupted, "\(swap.title) was interrupted", next: swap.command) }

    private func isJobOnData(_ service: Docker.Service, in estate: Estate) -> Bool {
        let scheduled = estate.jobs.first { $0.name == service.spec.labels?[Labels.job] }
        let stack = scheduled?.stack ?? service.spec.labels?[Labels.oneOff]
        return service.isJob && (swap.affects(service) || swap.stacks.contains { $0 == stack })
    }

    /// Waits for the matching tasks to end. Jobs are never stopped, because an interrupted migration may not be
    /// repeatable.
    private func awaitEndOfTasks(via access: StoreAccess, where isWanted: (Docker.Service) -> Bool) async throws {
        let host = SwarmState.manager(among: access.hosts, seen: await SwarmState.read(access.hosts))
        guard let host else {
            throw Failure(.unreachable, "no Swarm manager with a quorum is reachable", next: "trivet status")
        }
        let manager = SwarmManager(host, of: access.hosts)
        try await access.time.poll(within: timeout, every: .seconds(1), telling: { access.say("waiting for \($0)") }) {
            () -> PollResult<Void> in
            let tasks = try await manager.listing(where: isWanted).tasks.filter(\.mayUseData)
            guard !tasks.isEmpty else { return .done(()) }
            guard !access.isStopping() else { throw interruption }
            return .waiting("\(Set(tasks.map(\.service)).sorted().joined(separator: ", ")) to end")
        } late: {
            throw Failure(
                .timeout,
                "\(swap.title) cannot continue while the data is in use: timed out waiting for \($0)",
                next: "check the tasks with `trivet ps`. When they have ended, run `\(swap.command)`"
            )
        }
    }

    private func start(_ name: String, by changer: ServiceChanger, _ access: StoreAccess) async -> Failure? {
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

    private func changer(_ access: StoreAccess) async throws -> ServiceChanger {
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
