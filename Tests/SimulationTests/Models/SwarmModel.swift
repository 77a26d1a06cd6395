/// Swarm's managers: the election of a leader, the nodes' heartbeats and the scheduling of tasks.
final class SwarmModel {
    private static let heartbeatTimeout = Duration.seconds(9)
    private static let restartDelay = Duration.seconds(2)
    private static let endedTasksKept = 8

    private unowned let world: World
    let nodes: [SwarmNode]
    let services: [SwarmService]
    private(set) var tasks: [SwarmTask] = []
    private(set) var leader: SimulatedHost?
    /// The spec of each config as JSON, by its name.
    var configs: [String: String] = [:]
    private var nextElection: Duration?

    init(_ world: World) {
        self.world = world
        nodes = world.hosts.map(SwarmNode.init)
        services =
            SwarmService.all(with: world.storage) + (world.hasMaintenance ? [SwarmService.movable()] : [])
            + [world.shop?.service].compactMap { $0 }
        tasks = services.flatMap { repeatElement($0, count: $0.replicas) }
            .map { SwarmTask(of: $0, delay: .seconds(1), in: world) }
        leader = world.scheduler.pick(from: world.hosts)
    }

    /// Whether the host reaches a leader that has a quorum.
    func serves(_ host: SimulatedHost) -> Bool {
        guard let leader else { return false }
        return host === leader ? world.network.isInMajority(host) : world.network.connects(host, leader)
    }

    func step() {
        if leader?.power == .off { leader = nil }
        guard let leader, serves(leader) else { return awaitElection() }
        nextElection = nil
        nodes.forEach(checkHeartbeat)
        for task in tasks where task.isWanted {
            if task.state == .failed { replace(task, delay: Self.restartDelay) }
            if task.state == .pending, task.notBefore <= world.now { assign(task) }
        }
    }

    func elect(_ candidate: SimulatedHost) {
        guard candidate !== leader, world.network.isInMajority(candidate) else { return }
        leader = candidate
        candidate.reach(.leadingSwarm)
        world.note("\(candidate.name) leads the Swarm")
        for node in nodes where node.state != .down {
            node.state = .unknown
            node.deadline = world.now + Self.heartbeatTimeout * 2
            didChange(node)
        }
    }

    func setLabels(_ labels: [String: String], of node: SwarmNode) {
        if labels != node.labels { world.note("\(node.host.name) has the labels \(labels.json)") }
        node.labels = labels
        didChange(node)
    }

    /// Changes whether the node accepts tasks. The next ``setLabels(_:of:)`` completes the node's update.
    func setAvailability(_ availability: SwarmNode.Availability, of node: SwarmNode) {
        guard availability != node.availability else { return }
        node.availability = availability
        switch availability {
        case .active: world.note("\(node.host.name) accepts tasks again")
        case .pause:
            world.note("\(node.host.name) is paused")
            node.host.reach(.pausingNode)
        case .drain:
            world.note("\(node.host.name) is drained")
            node.host.reach(.draining)
            if nodes.count(where: { $0.availability == .drain }) > 1 { world.fail("Two hosts are drained at once.") }
        }
    }

    /// Adds and removes tasks until they match the service's changed spec.
    func didChange(_ service: SwarmService) {
        service.version += 1
        for task in wantedTasks(of: service) {
            if let node = task.node, !service.fits(node) { replace(task) }
        }
        while wantedTasks(of: service).count < service.replicas {
            let task = SwarmTask(of: service, delay: .zero, in: world)
            tasks.append(task)
            assign(task)
        }
        while wantedTasks(of: service).count > service.replicas {
            let all = wantedTasks(of: service)
            let crowded = all.max { load(of: service, on: $0.node) < load(of: service, on: $1.node) }
            let surplus = all.first { $0.state != .running } ?? crowded
            surplus?.isWanted = false
        }
        for host in world.hosts where serves(host) { host.docker.publish("service", "update", id: service.name) }
    }

    func add(to service: SwarmService) -> SwarmTask {
        let task = SwarmTask(of: service, delay: .zero, in: world)
        tasks.append(task)
        return task
    }

    func wantedTasks(of service: SwarmService) -> [SwarmTask] { tasks.filter { $0.isWanted && $0.service === service } }

    private func load(of service: SwarmService, on node: SwarmNode?) -> Int {
        wantedTasks(of: service).count { $0.node === node }
    }

    /// Replaces the service's tasks. The new ones start while the old ones are still stopping.
    func restart(_ service: String) {
        for task in tasks where task.isWanted && task.service.name == service { replace(task) }
    }

    private func awaitElection() {
        let due = nextElection ?? world.now + world.scheduler.delay(milliseconds: 10_000...20_000)
        nextElection = due
        guard due <= world.now else { return }
        nextElection = nil
        leader = nil
        world.scheduler.pick(from: world.hosts.filter(world.network.isInMajority)).map(elect)
    }

    private func checkHeartbeat(of node: SwarmNode) {
        let isHeard = serves(node.host)
        if isHeard { node.deadline = world.now + Self.heartbeatTimeout }
        let state = isHeard ? .ready : node.deadline <= world.now ? .down : node.state
        guard state != node.state else { return }
        if state == .down || node.state == .down { world.note("Swarm lists \(node.host.name) as \(state)") }
        node.state = state
        didChange(node)
    }

    private func didChange(_ node: SwarmNode) {
        node.version += 1
        for task in tasks where task.isWanted && task.node === node {
            if node.state == .down || node.availability == .drain || !task.service.fits(node) { replace(task) }
        }
        for host in world.hosts where serves(host) { host.docker.publish("node", "update", id: node.host.name) }
    }

    private func replace(_ task: SwarmTask, delay: Duration = .zero) {
        task.isWanted = false
        tasks.append(SwarmTask(of: task.service, delay: delay, in: world))
        if tasks.count(where: { !$0.isWanted }) > Self.endedTasksKept,
            let oldest = tasks.firstIndex(where: { !$0.isWanted })
        {
            tasks.remove(at: oldest)
        }
    }

    /// Background tasks join the first service where they can, so that one failure hits both.
    private func assign(_ task: SwarmTask) {
        var eligible = nodes.filter { $0.state == .ready && $0.availability == .active && task.service.fits($0) }
        if task.service.isSpread {
            let least: Int? = eligible.map { load(of: task.service, on: $0) }.min()
            eligible = eligible.filter { load(of: task.service, on: $0) == least }
        }
        let companion = task.service.isBackground ? tasks.last { $0.service.name == services[0].name }?.node : nil
        task.node = eligible.first { $0 === companion } ?? world.scheduler.pick(from: eligible)
        if task.node != nil { task.state = .assigned }
    }
}
