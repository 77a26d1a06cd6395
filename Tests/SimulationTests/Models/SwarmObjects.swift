import Estate
import FoundationEssentials

final class SwarmService {
    let name: String
    let volume: String?
    var replicas: Int
    var labels: [String: String] = [:]
    var image: String?
    var version = 1
    var constraints: [String] { didSet { parsed = constraints.compactMap { Constraint($0) } } }
    /// Whether Swarm spreads the tasks evenly, and an update starts a new one before it stops the old one.
    private(set) var isSpread = false
    private var parsed: [Constraint]

    init(_ name: String, volume: String? = nil, replicas: Int = 1, constraints: [String]) {
        self.replicas = replicas
        self.name = name
        self.volume = volume
        self.constraints = constraints
        parsed = constraints.compactMap { Constraint($0) }
    }

    /// The estate's services. With Ceph, one has a volume of its own, and two form a volume group.
    static func all(with storage: StorageEngine) -> [SwarmService] {
        let web = SwarmService("web", constraints: [Labels.notLost])
        let mailer = SwarmService("mailer", replicas: 3, constraints: [Labels.notVacated])
        guard storage == .ceph else { return [web, mailer] }
        let together = [Labels.notLost, VolumeLabel.constraint(for: "uploads")]
        return [
            web,
            mailer,
            SwarmService("ledger", volume: "accounts", constraints: [Labels.notLost]),
            SwarmService("forum", volume: "uploads", constraints: together),
            SwarmService("worker", volume: "uploads", constraints: together),
        ]
    }

    /// A service with one task for each host. It is the only one that automatic rebalancing may move.
    static func movable() -> SwarmService {
        let service = SwarmService("api", replicas: World.hostNames.count, constraints: [Labels.notLost])
        service.labels = [Labels.configuration: "1"]
        service.isSpread = true
        return service
    }

    var isBackground: Bool { constraints.contains(Labels.notVacated) }

    func fits(_ node: SwarmNode) -> Bool {
        parsed.allSatisfy { $0.isMet(hostname: node.host.name, id: node.host.name, labels: node.labels) }
    }
}

final class SwarmNode {
    enum State: String { case ready, unknown, down }
    enum Availability: String { case active, pause, drain }

    unowned let host: SimulatedHost
    var state = State.ready
    var availability = Availability.active
    var labels: [String: String] = [:]
    var version = 1
    /// The time at which the leader marks the node as down, unless it hears from it.
    var deadline = Duration.seconds(10)

    init(_ host: SimulatedHost) { self.host = host }
}

final class SwarmTask {
    enum State: String { case pending, assigned, starting, running, failed, shutdown }

    let id: String
    let service: SwarmService
    let created: String
    let image: String?
    let port: Int
    /// The end of the restart delay.
    let notBefore: Duration
    var node: SwarmNode?
    var state = State.pending
    var isWanted = true

    init(of service: SwarmService, delay: Duration, in world: World) {
        self.service = service
        port = world.newID()
        id = "\(service.name).\(port)"
        image = service.image
        created = world.date.ISO8601Format()
        notBefore = world.now + delay
    }
}
