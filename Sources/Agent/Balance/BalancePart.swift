import AgentAPI
import Engines
import Estate
import FoundationEssentials
import Hosts
import Hummingbird
import Logging
import NIOCore
import Planning
import Platform
import ServiceLifecycle
import Systems
import Timeouts

/// Moves tasks back after a host has returned, and warns if a host's failure would leave too little memory.
/// Only the Swarm's leader does this.
struct BalancePart: AgentPart, CancellableService {
    private static let checkInterval = Duration.seconds(5)
    /// How long rebalancing waits before it checks again, while the estate is changing or `trivet apply` is running.
    private static let busyPause = Duration.seconds(20)
    private static let moveTimeoutMinutes = 5
    private static let secondsPerDay = 86_400.0

    let system = SystemName("balance")
    let context: AgentContext
    let store: UpdateStore
    let volumes: VolumeFiles
    let warnings = ObservableValue<[String]>([])

    var services: [any Service] { context.peers.all.isEmpty ? [] : [self] }

    func addRoutes(to router: Router<BasicRequestContext>) {
        router.serve(BalanceAPI.plan) { _ in
            try await requestedPlan()
        }
        router.serve(BalanceAPI.move) { call in
            let move = try await call.body()
            let result = await Result.of { try await perform(move) }
            if case .failure(let error) = result {
                return [Planning.Failure.of(error, while: "moving \(move.service)")]
            }
            return [Planning.Failure]()
        }
    }

    func health() async -> SystemHealth? { warnings.value.isEmpty ? nil : SystemHealth(notes: warnings.value) }

    func work() async {
        let time = Stopwatch()
        var schedule = BalanceSchedule(delay: context.settings.rebalance.map { .seconds($0) })
        await context.leader.run("rebalancing") {
            try await SharedTimer.wait(Self.checkInterval)
            if let hosts = await usableHosts() { schedule.observe(usable: hosts, now: time.now()) }
        } leading: {
            await endAbandonedMoves()
            try await pass(&schedule, time)
        } following: {
            warnings.put([])
        }
    }

    private func usableHosts() async -> Set<String>? {
        guard let nodes = await context.table.lastReading()?.nodes else { return nil }
        return Set(nodes.filter { $0.state != .down && $0.availability == .active }.map(\.name))
    }

    /// Cleans up task moves that rebalancing left unfinished, for example because the previous Swarm leader failed.
    private func endAbandonedMoves() async {
        guard await !store.isMoving, let reading = await context.table.lastReading() else { return }
        for service in reading.balancing {
            await context.logger.attempt("cleaning up after rebalancing \(service)") { try await end(service) }
        }
    }

    private func pass(_ schedule: inout BalanceSchedule, _ time: Stopwatch) async throws {
        guard let work = schedule.work(now: time.now()) else { return }
        let status = try await estateStatus()
        let balance = try await balance(of: status)
        schedule.didCheck(now: time.now())
        guard work == .rebalance else { return }
        let isBusy = status.gate != nil || !status.unsettled.isEmpty || ApplyLock.holder != nil
        if isBusy {
            try await time.sleep(Self.busyPause)
        } else if let move = balance.plan(isAsked: false).moves.first {
            try await perform(move)
        } else {
            schedule.didRebalance()
        }
    }

    /// Returns the plan for `trivet rebalance`. It omits the temporary services of scheduled jobs and `trivet run`.
    private func requestedPlan() async throws -> Balance.Plan {
        let status = try await estateStatus()
        let lasting = Set(status.services.map(\.name))
        var plan = try await balance(of: status).plan(isAsked: true)
        plan.stays = plan.stays.filter { lasting.contains($0.key) }
        return plan
    }

    private func estateStatus() async throws -> EstateStatus {
        try await context.agent.get(StatusAPI.estate.query("followed", true))
    }

    private func balance(of status: EstateStatus) async throws -> Balance {
        let running = try await context.agent.get(SwarmAPI.estateContainers).containers.filter { container in
            container.state == .running && !container.service.isEmpty
        }
        let containers = Dictionary(grouping: running) { container in
            container.stack.isEmpty ? container.service : "\(container.stack)_\(container.service)"
        }
        let nodes = try await context.docker.nodes().filter { $0.isReady && $0.spec?.availability == .active }
        let all = try await context.docker.services()
        let moved = try await store.read().moved
        let peaks = await peaks()
        let usable = status.hosts.filter { nodes.map(\.name).contains($0.name) }
        let memory = Self.memoryForTasks(on: usable, running: running)
        let lasting = Set(status.services.map(\.name))
        let services = all.compactMap { deployed -> Balance.Service? in
            let name = deployed.spec.name
            guard let own = containers[name] else { return nil }
            var service = Balance.Service(
                deployed,
                among: all,
                nodes: nodes,
                containers: own,
                peak: peaks[name] ?? 0,
                volumes: try? volumes.config()
            )
            service.hasMovedToday =
                moved[name].map { abs($0.timeIntervalSince(TaskClock.date)) < Self.secondsPerDay } ?? false
            if !lasting.contains(name) { service.weight = 0 }
            return service
        }
        let balance = Balance(memory: memory, services: services.merging(VolumeGroup.all(among: all)))
        warnings.put(balance.warnings)
        return balance
    }

    /// Returns each host's free memory plus the memory that its tasks use now, in bytes.
    private static func memoryForTasks(on hosts: [HostStatus], running: [ContainerStatus]) -> [String: Int] {
        hosts.reduce(into: [:]) { available, host in
            let usedByTasks = running.filter { $0.host == host.name }.map { Double($0.memory ?? 0) }.reduce(0, +)
            available[host.name] = host.memory.map { memory in
                Int(clamping: max(0, Double(memory.total) - Double(memory.used) + usedByTasks))
            }
        }
    }

    /// The highest memory use of each service within the last day, in bytes.
    private func peaks() async -> [String: Int] {
        let servers = (context.settings.prometheuses ?? []).map {
            Prometheus.Client(http: context.http, address: $0, port: MonitoringSystem.prometheusPort)
        }
        let samples = await firstResponse(of: servers) {
            try await $0.query("max_over_time(sum by (service) (trivet_service_memory_bytes)[1d:10m])")
        }.answer
        return (samples ?? []).reduce(into: [:]) { peaks, sample in
            peaks[sample.labels["service"] ?? ""] = Int(clamping: sample.value)
        }
    }

    private func perform(_ move: Balance.Move) async throws {
        guard await store.beginMove() else {
            throw Planning.Failure(.locked, "an update or another move is in progress", next: "trivet update")
        }
        let result = await Result.of {
            try await store.change { $0.moved[move.service] = TaskClock.date }
            let swarm = try await SwarmSnapshot(of: context.docker)
            if let group = VolumeGroup.containing(move.service, among: swarm.services) {
                return try await perform(GroupMove(group, to: move.to, in: swarm))
            }
            let nodes = swarm.nodes
            let known = try await context.docker.tasks(filters: ["service": [move.service]])
            try await context.docker.change(service: move.service) { move.begin(&$0, nodes: nodes) }
            try await follow(move, from: nodes.filter { $0.name == move.from }.map(\.id), known: known)
        }
        await context.logger.attempt("cleaning up after rebalancing \(move.service)") { try await end(move.service) }
        await store.endMove()
        try result.get()
        await context.journal.note(
            what: "moved for balance",
            subject: move.service,
            detail: "from \(move.from): \(move.why)"
        )
    }

    private func perform(_ move: GroupMove) async throws {
        if let command = move.command { try await Shell.check(command) }
        try await Stopwatch().poll(within: .seconds(Self.moveTimeoutMinutes * 60), every: .milliseconds(500)) {
            () -> PollResult<Void> in
            try await move.remainder(in: SwarmSnapshot(of: context.docker)).map { .waiting($0) } ?? .done(())
        } late: {
            throw move.unfinished(.timeout, waitingFor: $0)
        }
    }

    /// Waits until the moved tasks are serving.
    ///
    /// - Parameters:
    ///   - from: the node IDs of the host that the tasks leave.
    ///   - known: the service's tasks before the move.
    private func follow(_ move: Balance.Move, from: [String], known: [Docker.Task]) async throws {
        func failure(_ words: String) -> Planning.Failure {
            Planning.Failure(
                .failed,
                "\(move.service) did not move from \(move.from)",
                words: words,
                next: "trivet logs \(move.service)"
            )
        }
        let wanted = known.count(where: \.isServing) + (move.way == .oneMore ? 1 : 0)
        try await Stopwatch().poll(within: .seconds(Self.moveTimeoutMinutes * 60), every: .milliseconds(500)) {
            () -> PollResult<Void> in
            guard context.suspects.current.isEmpty else { throw failure("a host does not respond") }
            let tasks = try await context.docker.tasks(filters: ["service": [move.service]])
            let new = tasks.filter { task in !known.contains { $0.id == task.id } }
            if let task = new.first(where: { $0.hasFailed || $0.waiting?.words != nil }) {
                throw failure(task.problem ?? "its new task failed")
            }
            let serving = tasks.filter(\.isServing)
            let hasLeft = !serving.contains { from.contains($0.node ?? "") }
            let isDone = serving.count >= wanted && (move.way == .oneMore || hasLeft)
            if isDone { return .done(()) }
            let checks = await context.failingChecksOfEstate()
            let isStarting: Bool = checks.contains { check in new.contains { $0.id == check.task } }
            return .waiting(nil, isMoving: isStarting)
        } late: { _ in
            throw failure("its new task did not start within \(Self.moveTimeoutMinutes) min")
        }
    }

    /// Removes the temporary settings with which rebalancing moved a service's task, if the service still has them.
    private func end(_ service: String) async throws {
        guard try await context.docker.service(service).spec.labels?[Labels.balancing] != nil else { return }
        try await context.docker.change(service: service, Balance.Move.end)
        // An empty update replaces the previous spec, so that a rollback cannot restore the move's constraint.
        try await context.docker.change(service: service) { _ in }
    }
}
