import EngineTypes
import Escaping
import Estate

/// A container or Swarm service of an old server, described by the Compose keys in which it differs from its image.
struct OldService {
    struct Port {
        var published: Int
        /// The container port, with a suffix for protocols other than TCP, such as `80` or `53/udp`.
        var target: String
        /// False if the port is published only on the loopback address.
        var isPublic: Bool
        /// The host address that the port is bound to. It is empty for all addresses.
        var address = ""
    }

    /// The name of the service's Compose project or Swarm stack. A standalone container uses its own name.
    var group: String
    var name: String
    var image: String
    /// The image's ID, if the estate cannot pull the image from a registry.
    var localImage: String?
    var environment: [String: String]
    /// The Compose keys that no other property covers.
    var keys = YAMLValue.mapping([])
    var mounts: [Mount]
    var ports: [Port]
    /// The restart policy of each container, by the container's name.
    var containers: [String: String] = [:]
    var composeFiles: [String] = []
    /// The running container's privileges that the generated Compose file omits, such as its networks and log driver.
    var unnamedPrivileges: [Privilege] = []
    /// The settings that the container inherits from its image. The original Compose file may repeat them.
    var defaults = YAMLValue.mapping([])
    /// The spec of a Swarm service. It is null for a standalone container.
    var swarm = JSONValue.null
    /// The reason why the service cannot be moved.
    var obstacle: String?
    var isDatabase = false
    /// The forum's host name, if the service is Discourse.
    var discourseHostName: String?

    static func all(of old: OldServer) -> [OldService] {
        let images = old.docker("images")
        let running = old.docker("containers").filter { container in
            container["State"]["Running"] == true
                && container["Config"]["Labels"]["com.docker.compose.oneoff"] != "True"
        }
        let image = { (container: JSONValue) in images.first { $0["Id"] == container["Image"] } ?? .null }
        let owner = { (container: JSONValue) in container["Config"]["Labels"]["com.docker.swarm.service.name"] }
        let standalone = running.filter { owner($0) == .null }.map { container in
            OldService(container: container, image: image(container), on: old)
        }
        let inSwarm = old.docker("services").map { service in
            let tasks = running.filter { owner($0) == service["Spec"]["Name"] }
            return OldService(service: service["Spec"], tasks: tasks, image: image(tasks.first ?? .null), on: old)
        }
        return (mergingReplicas(standalone) + inSwarm).sorted { ($0.group, $0.name) < ($1.group, $1.name) }
    }

    /// Combines the containers of a scaled Compose service into one service with several replicas.
    private static func mergingReplicas(_ containers: [OldService]) -> [OldService] {
        var services: [OldService] = []
        for container in containers {
            let index = services.firstIndex { service in
                service.group == container.group && service.name == container.name
            }
            guard let index else {
                services.append(container)
                continue
            }
            services[index].containers.merge(container.containers) { first, _ in first }
            services[index].keys.set(["deploy", "replicas"], to: .number("\(services[index].containers.count)"))
        }
        return services
    }

    /// Reads a Swarm service.
    ///
    /// - Parameter tasks: the service's containers on this node, whose `docker inspect` output has more detail than the
    ///   spec.
    private init(service spec: JSONValue, tasks: [JSONValue], image inspectedImage: JSONValue, on old: OldServer) {
        let task = spec["TaskTemplate"]["ContainerSpec"]
        var container = tasks.first ?? Self.container(from: spec["TaskTemplate"])
        container["Config"]["Env"] = task["Env"]
        container["Config"]["Labels"] = .object(
            spec["Labels"].members.merging(task["Labels"].members) { _, ofTask in ofTask }
        )
        self.init(container: container, image: inspectedImage, on: old)
        let fullName = spec["Name"].text ?? ""
        swarm = spec
        containers = [:]
        group = spec["Labels"][Labels.stack].text ?? fullName
        name = String(fullName.trimmingPrefix(group + "_"))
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
        if Int64(tasks.count) != replicas, let mount = mounts.first(where: { !$0.isSameOnAllNodes(of: old) }) {
            obstacle =
                obstacle
                ?? "has files on other nodes, because \(mount.target) is not on shared storage that this node mounts; "
                + "adopt it from a manager that runs all its tasks"
        }
        if replicas == nil {
            obstacle =
                obstacle
                ?? "runs on every node, and cannot be stopped for a move; import its Compose file with `trivet add`"
        }
    }

    /// Returns what `docker inspect` would show for a task that runs on another node.
    private static func container(from template: JSONValue) -> JSONValue {
        let task = template["ContainerSpec"]
        let limits = template["Resources"]["Limits"]
        var config = task
        for (key, name) in [("Entrypoint", "Command"), ("Cmd", "Args"), ("WorkingDir", "Dir"), ("Tty", "TTY")] {
            config[key] = task[name]
        }
        var host: JSONValue = [
            "CapAdd": task["CapabilityAdd"], "CapDrop": task["CapabilityDrop"], "ReadonlyRootfs": task["ReadOnly"],
            "Memory": limits["MemoryBytes"], "NanoCpus": limits["NanoCPUs"],
        ]
        for key in ["Init", "Sysctls", "Ulimits"] { host[key] = task[key] }
        host["Dns"] = task["DNSConfig"]["Nameservers"]
        host["ExtraHosts"] = .array(
            task["Hosts"].items.flatMap { line -> [JSONValue] in
                let words = (line.text ?? "").splitBytes(at: " ")
                return words.dropFirst().map { JSONValue.string("\($0):\(words[0])") }
            }
        )
        let mounts = task["Mounts"].items.map { mount -> JSONValue in
            var inspected: JSONValue = ["Type": mount["Type"], "Destination": mount["Target"]]
            inspected[mount["Type"] == "bind" ? "Source" : "Name"] = mount["Source"]
            inspected["RW"] = .bool(mount["ReadOnly"] != true)
            inspected["Options"] = mount["VolumeOptions"]["DriverConfig"]["Options"]
            return inspected
        }
        return ["Config": config, "HostConfig": host, "Mounts": .array(mounts)]
    }
}
