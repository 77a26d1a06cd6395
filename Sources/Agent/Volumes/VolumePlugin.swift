import FoundationEssentials
import Hummingbird
import Logging
import NIOCore
import Planning
import Systems

/// Implements Docker's volume plugin protocol (docs.docker.com/engine/extend/plugins_volume). Every request is a POST,
/// and errors are returned in `Err` with status 200. If a response is lost, Docker may retry with an empty body,
/// because it has already consumed the original.
struct VolumePlugin: Sendable {
    struct PluginRequest: Decodable, Sendable {
        enum CodingKeys: String, CodingKey {
            case name = "Name"
            case id = "ID"
            case options = "Opts"
        }
        var name: String?
        var id: String?
        var options: [String: String]?
    }

    struct Reply: Encodable, Sendable {
        enum CodingKeys: String, CodingKey {
            case error = "Err"
            case mountpoint = "Mountpoint"
            case volume = "Volume"
            case volumes = "Volumes"
            case capabilities = "Capabilities"
            case implements = "Implements"
        }
        var error = ""
        var mountpoint: String?
        var volume: Volume?
        var volumes: [Volume]?
        var capabilities: [String: String]?
        var implements: [String]?
    }

    struct Volume: Encodable, Sendable, Equatable {
        enum CodingKeys: String, CodingKey {
            case name = "Name"
            case mountpoint = "Mountpoint"
        }
        var name: String
        var mountpoint: String
    }

    let driver: any VolumeDriverBackend
    let logger: Logger

    func router() -> Router<BasicRequestContext> {
        let router = Router()
        addEndpoint("Plugin.Activate", on: router) { _ in Reply(implements: ["VolumeDriver"]) }
        addEndpoint("VolumeDriver.Capabilities", on: router) { _ in Reply(capabilities: ["Scope": "global"]) }
        addEndpoint("VolumeDriver.List", on: router) { _ in Reply(volumes: try await driver.list()) }
        addEndpoint("VolumeDriver.Get", on: router) { try await Reply(volume: driver.get(name(of: $0))) }
        addEndpoint("VolumeDriver.Path", on: router) { try Reply(mountpoint: driver.path(name(of: $0))) }
        addEndpoint("VolumeDriver.Create", on: router) {
            try await driver.create(name(of: $0), options: $0.options ?? [:])
            return Reply()
        }
        addEndpoint("VolumeDriver.Remove", on: router) {
            try await driver.remove(name(of: $0))
            return Reply()
        }
        addEndpoint("VolumeDriver.Mount", on: router) {
            Reply(mountpoint: try await driver.mount(name(of: $0), id: id(of: $0)))
        }
        addEndpoint("VolumeDriver.Unmount", on: router) {
            try await driver.unmount(name(of: $0), id: id(of: $0))
            return Reply()
        }
        return router
    }

    private func addEndpoint(
        _ path: RouterPath,
        on router: Router<BasicRequestContext>,
        _ body: @escaping @Sendable (PluginRequest) async throws -> Reply
    ) {
        router.post(path) { request, _ in
            let bytes = try await request.body.collect(upTo: 1 << 20)
            let question = try? JSONDecoder().decode(PluginRequest.self, from: Data(bytes.readableBytesView))
            do {
                return try AgentResponses.json(try await body(question ?? PluginRequest()))
            } catch {
                let line = VolumeController.line(error)
                logger.info(
                    "refused a volume request from Docker",
                    metadata: ["question": "\(path)", "why": "\(line)"]
                )
                return try AgentResponses.json(Reply(error: "trivet: \(line)"))
            }
        }
    }

    private func name(of question: PluginRequest) throws -> String {
        guard let name = question.name, !name.isEmpty else {
            throw Planning.Failure(.invalid, "the request has no volume name; try again")
        }
        guard VolumeName.isValid(name) else {
            throw Planning.Failure(.invalid, "`\(name)` is not a valid volume name")
        }
        return name
    }

    private func id(of question: PluginRequest) throws -> String {
        guard let id = question.id, !id.isEmpty else {
            throw Planning.Failure(.invalid, "the request has no mount ID; try again")
        }
        return id
    }
}

/// The operations behind Docker's volume plugin requests.
protocol VolumeDriverBackend: Sendable {
    func list() async throws -> [VolumePlugin.Volume]
    /// Returns the volume with this name.
    ///
    /// - Throws: when there is no such volume.
    func get(_ name: String) async throws -> VolumePlugin.Volume
    func path(_ name: String) throws -> String
    func create(_ name: String, options: [String: String]) async throws
    func remove(_ name: String) async throws
    func mount(_ name: String, id: String) async throws -> String
    func unmount(_ name: String, id: String) async throws
}
