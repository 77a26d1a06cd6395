internal import EngineTypes
internal import Escaping
internal import Estate

/// A container of an old server, or a service of its Swarm, in Compose's words: what runs, minus what its image says.
struct OldService {
    struct Mount {
        /// Empty where it lies on another node.
        var path: String
        var volume: String?
        var target: String
        var isReadOnly: Bool
    }

    struct Port {
        var published: Int
        /// The port in the container, followed by its protocol unless that is TCP.
        var target: String
        /// False if the port is published only on 127.0.0.1.
        var isPublic: Bool
    }

    /// Its Compose project, its stack, or its own name.
    var group: String
    var name: String
    var image: String
    /// Where no registry has it.
    var localImage: String?
    var environment: [String: String]
    var keys = YAMLValue.mapping([])
    var mounts: [Mount]
    var ports: [Port]
    /// With their restart policies.
    var containers: [String: String] = [:]
    var composeFiles: [String] = []
    /// Privileges that it has although the generated file does not name them.
    var unnamedPrivileges: [Privilege] = []
    /// The keys that it takes from its image. A Compose file may repeat them.
    var defaults = YAMLValue.mapping([])
    var swarm = JSONValue.null
    /// Why no Swarm can run it.
    var obstacle: String?
    var isDatabase = false

    static func all(of old: OldServer) -> [OldService] {
        let images = old.docker("images")
        let running = old.docker("containers").filter {
            $0["State"]["Running"] == true && $0["Config"]["Labels"]["com.docker.compose.oneoff"] != "True"
        }
        let image = { (container: JSONValue) in images.first { $0["Id"] == container["Image"] } ?? .null }
        let owner = { (container: JSONValue) in container["Config"]["Labels"]["com.docker.swarm.service.name"] }
        let plain = running.filter { owner($0) == .null }.map { OldService(container: $0, image: image($0)) }.reduce(
            into: [OldService]()
        ) { all, next in
            guard let twin = all.firstIndex(where: { ($0.group, $0.name) == (next.group, next.name) }) else {
                return all.append(next)
            }
            all[twin].containers.merge(next.containers) { first, _ in first }
            all[twin].keys.set(["deploy", "replicas"], to: .number("\(all[twin].containers.count)"))
        }
        return
            (plain
            + old.docker("services").map { service in
                let tasks = running.filter { owner($0) == service["Spec"]["Name"] }
                return OldService(service: service["Spec"], tasks: tasks, image: image(tasks.first ?? .null))
            }).sorted { ($0.group, $0.name) < ($1.group, $1.name) }
    }

    /// - Parameter tasks: its containers on this node, which know more than its spec.
    private init(service spec: JSONValue, tasks: [JSONValue], image found: JSONValue) {
        let task = spec["TaskTemplate"]["ContainerSpec"]
        var container =
            tasks.first ?? [
                "Config": task,
                "Mounts": .array(task["Mounts"].items.map { ["Type": $0["Type"], "Destination": $0["Target"]] }),
            ]
        for (key, name) in [("Entrypoint", "Command"), ("Cmd", "Args"), ("WorkingDir", "Dir")] where tasks.isEmpty {
            container["Config"][key] = task[name]
        }
        container["Config"]["Env"] = task["Env"]
        container["Config"]["Labels"] = .object(spec["Labels"].members.merging(task["Labels"].members) { $1 })
        self.init(container: container, image: found)
        let whole = spec["Name"].text ?? ""
        swarm = spec
        containers = [:]
        group = spec["Labels"][Labels.stack].text ?? whole
        name = String(whole.trimmingPrefix(group + "_"))
        ports = spec["EndpointSpec"]["Ports"].items.compactMap { port in
            guard let published = port["PublishedPort"].integer else { return nil }
            let suffix = port["Protocol"] == "udp" ? "/udp" : ""
            return Port(
                published: Int(published),
                target: "\(port["TargetPort"].integer ?? 0)\(suffix)",
                isPublic: true
            )
        }
        let replicas = spec["Mode"]["Replicated"]["Replicas"].integer
        keys["container_name"] = nil
        keys.set(["deploy", "replicas"], to: .number("\(replicas ?? 1)"))
        if !mounts.isEmpty, Int64(tasks.count) != replicas {
            obstacle = obstacle ?? "has files on other nodes; adopt it from a manager that runs all its tasks"
        }
        if replicas == nil {
            obstacle =
                obstacle ?? "runs on every node, and cannot be stopped for a move; `trivet add` takes its Compose file"
        }
    }
}
