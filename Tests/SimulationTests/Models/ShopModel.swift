import AsyncHTTPClient
import EngineTypes
import Estate
import Foundation
import NIOHTTP1
import Systems

/// A stack with two replicas behind a route, and the rolling updates with which Swarm follows its releases.
final class ShopModel {
    static let route = "shop.example"
    static let oldImage = "shop:1@sha256:1"
    static let newImage = "shop:2@sha256:2"

    let service = SwarmService("shop_web", replicas: 2, constraints: [Labels.notLost])
    private unowned let world: World
    /// Whether the new image responds with server errors.
    private let isBroken: Bool
    private(set) var spec: JSONValue
    private var updateState: String?
    /// The new tasks that have not replaced an old one yet.
    private var starting: [SwarmTask] = []
    private var nextReplacement = Duration.zero

    init(_ world: World, isBroken: Bool) {
        self.world = world
        self.isBroken = isBroken
        spec = ["Name": "shop_web", "Mode": ["Replicated": ["Replicas": 2]]]
        spec["Labels"] = .object([Labels.stack: "shop", Labels.routes: "shop.example:80"])
        spec["UpdateConfig"] = ["Parallelism": 1, "Order": "start-first"]
        spec["TaskTemplate"]["ContainerSpec"]["Image"] = .string(Self.oldImage)
        spec["TaskTemplate"]["Placement"]["Constraints"] = [.string(Labels.notLost)]
        service.image = Self.oldImage
    }

    var json: String {
        var all: JSONValue = ["ID": "shop_web", "Spec": spec, "ServiceStatus": ["DesiredTasks": 2]]
        all["Version"]["Index"] = .integer(Int64(service.version))
        if let updateState { all["UpdateStatus"]["State"] = .string(updateState) }
        return JSONEncoder().text(all)
    }

    private var tasks: [SwarmTask] { world.swarm.wantedTasks(of: service) }

    func update(to new: JSONValue, through host: SimulatedHost) {
        let image: String? = new["TaskTemplate"]["ContainerSpec"]["Image"].text
        if image != service.image {
            world.note("shop_web gets the image \(image ?? "")")
            host.reach(image == Self.newImage ? .releasing : .rollingBack)
        }
        (spec, service.image, updateState, nextReplacement) = (new, image, nil, world.now)
        service.version += 1
    }

    func step() {
        guard let leader = world.swarm.leader, world.swarm.serves(leader) else { return }
        // A task that has lost its host has a successor, which takes its place in the update.
        starting.removeAll { !$0.isWanted }
        if tasks.count > service.replicas + starting.count {
            tasks.first { $0.image != service.image }?.isWanted = false
        }
        for task in starting where task.state == .running || task.image != service.image {
            starting.removeAll { $0 === task }
            (task.image == service.image ? tasks.first { $0.image != service.image } : task)?.isWanted = false
            nextReplacement = world.now + .nanoseconds(spec["UpdateConfig"]["Delay"].integer ?? 0)
        }
        let outdated: Int = tasks.count { $0.image != service.image }
        guard outdated > 0 else { return updateState = updateState.map { _ in "completed" } }
        updateState = "updating"
        guard starting.isEmpty, world.now >= nextReplacement else { return }
        starting = (0..<(spec["UpdateConfig"]["Parallelism"] == 0 ? outdated : 1)).map { _ in
            world.swarm.add(to: service)
        }
    }

    /// Responds to a request for the front page of the task with this port.
    func respond(onPort port: Int) -> HTTPClientResponse? {
        guard let task = running(onPort: port) else { return nil }
        return HTTPClientResponse(
            json: "",
            status: isBroken && task.image == Self.newImage ? .internalServerError : .ok
        )
    }

    func running(onPort port: Int) -> SwarmTask? {
        world.hosts.flatMap(\.docker.running).map(\.task).first { $0.service === service && $0.port == port }
    }

    /// The stack's release as the Swarm stores it.
    var release: Release? {
        let names: [String] = world.swarm.configs.keys.filter { $0.hasPrefix("trivet_releases_") }
        guard let name = names.max(by: { ($0.count, $0) < ($1.count, $1) }),
            let encoded = JSONValue(parsing: world.swarm.configs[name] ?? "")["Data"].text
        else { return nil }
        return try? StatusCoding.decoder().decode(ReleaseHistory.self, from: Data(base64Encoded: encoded) ?? Data())
            .latest
    }

    /// Describes how the release has not come to a known state yet.
    var damage: String? {
        guard let release else { return nil }
        guard let result = release.result else { return "the release is still \(release.phase)" }
        if isBroken, result == .live { world.fail("A release with a broken page has gone live.") }
        let image: String = result == .live ? Self.newImage : Self.oldImage
        if tasks.contains(where: { $0.image != image }) { return "the release is \(result), but other tasks run" }
        return spec["Labels"][Labels.ownUpdateConfig] == .null ? nil : "the release has left its override"
    }
}
