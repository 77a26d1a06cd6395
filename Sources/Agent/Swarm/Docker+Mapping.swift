import Engines
import Escaping
import Estate
import FoundationEssentials
import Platform
import Planning
import Systems

extension Docker.Node {
    func address(_ settings: AgentSettings) -> String? {
        let known = host.flatMap(settings.address(of:))
        return NodeAddress.choose(status: status?.address, manager: manager?.address, estate: known)
    }

    func view(_ settings: AgentSettings) -> SwarmView.Node? {
        guard let address = address(settings) else { return nil }
        return SwarmView.Node(
            id: id,
            name: name,
            address: address,
            // Count `unknown` as ready, because every node briefly has that state after an election while its tasks
            // keep serving.
            ready: status?.state == .ready || status?.state == .unknown,
            leader: manager?.leader == true
        )
    }

    func status(_ settings: AgentSettings) -> HostStatus.Node {
        HostStatus.Node(
            id: id,
            name: name,
            address: address(settings) ?? "",
            manager: manager != nil || spec?.role == .manager,
            leader: manager?.leader == true,
            reachable: manager?.reachability == .reachable,
            state: status?.state ?? .unknown,
            availability: chosenAvailability ?? .active,
            isRebooting: spec?.labels?[HostReboot.label] != nil,
            isUpgrading: HostReboot.note(of: self)?.upgrades
        )
    }
}

extension Docker.Service {
    var stack: String { spec.labels?[Labels.stack] ?? "" }

    var view: SwarmView.Service {
        SwarmView.Service(
            id: id,
            name: spec.name,
            stack: stack,
            routes: [Labels.routes, Labels.relayedPorts].compactMap { spec.labels?[$0] }.flatMap(RouteLabel.parse),
            isPaused: spec.labels?[Labels.paused] == nil ? nil : true,
            metrics: MetricsLabel(spec.labels?[Labels.metrics]),
            provenTasks: provenTasks
        )
    }

    /// Converts this Docker service to the status that Trivet reports.
    ///
    /// - Parameter running: the number of running tasks on live hosts. Docker's own count includes dead hosts.
    func status(failed: [Docker.Task], running: Int) -> ServiceStatus {
        let last = failed.max { ($0.status?.timestamp ?? "") < ($1.status?.timestamp ?? "") }
        let desired = tasks?.desired ?? 0
        let state = updateStatus?.state
        // A task that failed before the update started is not a problem of that update.
        let isNews = (last?.status?.timestamp ?? "") >= (updateStatus?.startedAt ?? "")
        let isTroubled = running < desired || (state != nil && state != .completed && isNews)
        var status = ServiceStatus(
            id: id,
            stack: stack,
            service: shortName,
            image: shortImage,
            running: running,
            desired: desired,
            update: state,
            problem: isTroubled ? last?.problem : nil,
            paused: spec.labels?[Labels.paused].flatMap { Int($0) }
        )
        status.updateMessage = updateStatus?.message
        status.updateEnd = updateStatus?.completedAt.flatMap(DockerTime.parse)
        status.hold = DataHold(self)?.next.map { ServiceStatus.Hold(reason: $0.title, command: $0.command) }
        let hasVolume: Bool = written.contains { $0.kind == "volume" && $0.source != nil }
        status.keepsFiles = hasVolume || !hostPlaces.isEmpty ? true : nil
        return status
    }

    func publishedPorts(tasks: [Docker.Task], nodes: [Docker.Node]) -> [ServiceStatus.Port]? {
        let fixed = (endpoint?.ports ?? []).filter { ($0.published ?? 0) > 0 }
        guard !fixed.isEmpty else { return nil }
        let running = tasks.filter { $0.service == id && $0.status?.state == .running && $0.desiredState == .running }
        let hosts = nodes.filter { node in node.status?.state != .down && running.contains { $0.node == node.id } }
        return fixed.map {
            ServiceStatus.Port(
                number: $0.published ?? 0,
                transport: $0.transport ?? "tcp",
                hosts: hosts.map(\.name).sorted()
            )
        }
    }

    private var shortName: String {
        spec.name.hasPrefix(stack + "_") && !stack.isEmpty ? String(spec.name.dropFirst(stack.count + 1)) : spec.name
    }

    /// The image name without the digest that Docker pins.
    private var shortImage: String {
        String(ImageReference.origin(of: image).prefix { $0 != "@" })
    }
}

extension Docker.Task {
    /// Whether the task failed or was rejected. A task that Swarm evicted from a lost host does not count.
    var hasFailed: Bool {
        status?.state == .failed || status?.state == .rejected && cause != .constraintNoLongerMet
    }

    var problem: String? {
        if let error = explainedError, !error.isEmpty { return error }
        return status?.message
    }

    var waiting: StuckTasks.Task? {
        guard let service, desiredState == .running, status?.state == .pending, node ?? "" == "" else { return nil }
        return StuckTasks.Task(id: id, service: service, words: status?.error)
    }

    var view: SwarmView.Task? {
        guard let service, let node else { return nil }
        let ports = (status?.portStatus?.ports ?? []).compactMap { port -> SwarmView.Task.Port? in
            guard let target = port.target, let published = port.published else { return nil }
            return .init(target: target, published: published, isHostMode: port.mode == "host")
        }
        return SwarmView.Task(
            id: id,
            service: service,
            node: node,
            slot: slot,
            container: status?.container?.id,
            isRunning: status?.state == .running,
            isWanted: desiredState == .running,
            ports: ports,
            since: since
        )
    }

    /// The Unix time of the task's last status change, without Docker's nanoseconds.
    private var since: Int? {
        let time = status?.timestamp.map { "\($0.prefix(19))Z" }.flatMap { try? Date($0, strategy: .iso8601) }
        return time.map { Int($0.timeIntervalSince1970) }
    }

    /// Returns the task if it is ready, but Swarm is holding it back until another task in its slot has stopped.
    func held(delay: Duration) -> HeldTasks.Task? {
        guard let service, desiredState == .ready, status?.state == .ready else { return nil }
        return HeldTasks.Task(id: id, service: service, delay: delay)
    }

    var sibling: HeldTasks.Sibling {
        HeldTasks.Sibling(
            id: id,
            place: slot.map { "\($0)" } ?? node ?? "",
            isAlive: [.assigned, .accepted, .preparing, .ready, .starting, .running].contains(status?.state)
        )
    }
}

extension Docker.Container {
    func status(host: String) -> ContainerStatus {
        // A copy of a stack is listed like a stack of its own.
        let stack = labels?[labels?[Labels.copyOf] == nil ? Labels.stack : Labels.oneOff] ?? ""
        let service = labels?["com.docker.swarm.service.name"] ?? ""
        let short =
            !stack.isEmpty && service.hasPrefix(stack + "_") ? String(service.dropFirst(stack.count + 1)) : service
        return ContainerStatus(
            host: host,
            stack: stack,
            service: short,
            id: id,
            name: (names?.first ?? id).trimmingBytePrefix("/"),
            image: String(ImageReference.origin(of: image ?? "").prefix { $0 != "@" }),
            state: state ?? .other(""),
            health: health,
            since: created.map { .init(timeIntervalSince1970: Double($0)) },
            ports: (ports ?? []).compactMap(\.text).sorted()
        )
    }

    /// The health state, parsed from the status text, such as `Up 2 hours (healthy)` or `Up 1 second (health:
    /// starting)`. Docker's container list has no field for it.
    private var health: Docker.Health? {
        guard let status else { return nil }
        if status.hasSuffix("(healthy)") { return .healthy }
        if status.hasSuffix("(unhealthy)") { return .unhealthy }
        return status.hasSuffix("(health: starting)") ? .starting : nil
    }
}

extension Docker.Container.Port {
    var text: String? {
        guard let target else { return nil }
        let inside = "\(target)/\(`protocol` ?? "tcp")"
        guard let published, let address else { return inside }
        return "\(address.contains(":") ? "[\(address)]" : address):\(published)->\(inside)"
    }
}
