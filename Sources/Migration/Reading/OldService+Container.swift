import EngineTypes
import Escaping
import Estate

/// Translates the output of `docker inspect` into Compose keys. The keys are written in the order in which they are
/// set.
extension OldService {
    private static let defaultSharedMemoryBytes: Int64 = 64 << 20
    private static let databaseImageWords = [
        "postg", "redis", "valkey", "mongo", "mysql", "mariadb", "timescale", "pgvector",
    ]

    init(container: JSONValue, image inspectedImage: JSONValue, on old: OldServer) {
        let config = container["Config"]
        let host = container["HostConfig"]
        let imageConfig = inspectedImage["Config"]
        let containerName = String(container["Name"].text?.dropFirst() ?? "")
        let reference = config["Image"].text ?? ""
        let isDiscourse = reference.hasBytePrefix("local_discourse/")
        let composeLabel = { (name: String) in config["Labels"]["com.docker.compose.\(name)"].text }

        group = composeLabel("project") ?? (isDiscourse ? "discourse" : containerName)
        name = composeLabel("service") ?? containerName
        let directory = composeLabel("project.working_dir") ?? ""
        let fileNames = composeLabel("project.config_files")?.split(separator: ",") ?? []
        composeFiles = fileNames.map { Paths.join(directory, String($0)) }
        let restartPolicy = host["RestartPolicy"]["Name"].text ?? ""
        containers[containerName] = restartPolicy.isEmpty ? "no" : restartPolicy

        // The image is pinned by its digest, because its tag may point to another image by now.
        let digest = Self.digest(of: reference, inspectedImage, on: old)
        image = digest.map { digest in "\(reference.prefix { $0 != "@" })@\(digest)" } ?? reference
        let isLocal = digest == nil || ["127.", "localhost"].contains(where: reference.hasPrefix)
        localImage = isLocal ? container["Image"].text : nil
        isDatabase = isDiscourse || Self.databaseImageWords.contains { reference.contains($0) }

        environment = Self.environment(of: config, besides: imageConfig)
        // Discourse's launcher commits its variables to the image, so `environment` does not have them.
        discourseHostName = Self.environment(of: config, besides: .null)["DISCOURSE_HOSTNAME"]
        mounts = Mount.all(of: container, on: old)
        ports = Self.ports(of: host)
        obstacle = Self.obstacle(in: host, mounts: mounts)
        unnamedPrivileges =
            container["NetworkSettings"]["Networks"].members.keys.map { Privilege(.externalNetwork, $0) }
            + [Privilege(.logDriver, host["LogConfig"]["Type"].text ?? "")]

        readProcess(config, besides: imageConfig)
        readHostOptions(host)
        keys["domainname"] = Self.value(config["Domainname"])
        readLabels(config["Labels"], besides: imageConfig["Labels"])
        readLimits(host)
        if config["Healthcheck"] != imageConfig["Healthcheck"] { readHealthCheck(config["Healthcheck"]) }
        if host["NetworkMode"] == "host" { keys["network_mode"] = .text("host") }
        if containerName != name, !containerName.hasPrefix(group) { keys["container_name"] = .text(containerName) }
        keys["restart"] = .text("always")
        keys["stop_grace_period"] = isDatabase ? .text("10m") : config["StopTimeout"].integer.map { .text("\($0)s") }
    }

    /// Returns the digest under which a registry has the image, or nil if the image must be copied.
    private static func digest(of text: String, _ image: JSONValue, on old: OldServer) -> String? {
        let reference = ImageReference(text)
        if let pinned = reference.digest { return pinned }
        let names = image["RepoDigests"].items.compactMap(\.text)
        guard let name = names.first(where: { $0.hasPrefix(reference.repository + "@") }) else { return nil }
        let digest = ImageReference(name).digest
        // The containerd image store, which Docker 29 uses by default, reports each image's ID as its digest, even if
        // the image was built locally. The inventory asks the registry about those images.
        let isUnconfirmed = digest == image["Id"].text && !old.lines("docker", "published").contains(name)
        return isUnconfirmed ? nil : digest
    }

    private static func environment(of config: JSONValue, besides imageConfig: JSONValue) -> [String: String] {
        let inherited = imageConfig["Env"].items
        let assignments = config["Env"].items.filter { !inherited.contains($0) }.compactMap(\.text)
        return assignments.reduce(into: [:]) { environment, assignment in
            let name = String(assignment.prefix { $0 != "=" })
            environment[name] = String(assignment.drop { $0 != "=" }.dropFirst())
        }
    }

    private static func ports(of host: JSONValue) -> [Port] {
        let ports = host["PortBindings"].members.flatMap { target, bindings in
            bindings.items.compactMap { binding -> Port? in
                guard let published = Int(binding["HostPort"].text ?? "") else { return nil }
                return Port(
                    published: published,
                    target: target.replacingBytes("/tcp", with: ""),
                    isPublic: !ServicePort.isLoopback(binding["HostIp"].text ?? ""),
                    address: binding["HostIp"].text ?? ""
                )
            }
        }
        return ports.sorted { $0.published < $1.published }
    }

    private static func obstacle(in host: JSONValue, mounts: [Mount]) -> String? {
        let hasDevices = !(host["Devices"].items + host["DeviceRequests"].items).isEmpty
        if host["Privileged"] == true || hasDevices || host["PidMode"] == "host" {
            return "is privileged or uses devices, which Swarm does not support"
        }
        if mounts.contains(where: { $0.path.hasSuffix("docker.sock") }) {
            return "manages Docker through its socket, which is Trivet's job in the estate"
        }
        if let mount = mounts.first(where: \.isUnmountedOnStop) {
            return "has a volume at \(mount.target) that Docker unmounts when the container stops, so it cannot be "
                + "copied; mount that storage on the old server, and give the container its path"
        }
        if host["AutoRemove"] == true {
            return "is removed when it stops, so the move could not be rolled back; run it without --rm"
        }
        return nil
    }

    private mutating func readProcess(_ config: JSONValue, besides imageConfig: JSONValue) {
        let composeKeys: KeyValuePairs = [
            "Entrypoint": "entrypoint", "Cmd": "command", "WorkingDir": "working_dir", "User": "user",
            "StopSignal": "stop_signal", "Tty": "tty",
        ]
        for (field, key) in composeKeys {
            // Setting an entrypoint clears the image's command, so the command must be repeated.
            let isCleared = field == "Cmd" && keys["entrypoint"] != nil
            if config[field] != imageConfig[field] || isCleared {
                keys[key] = Self.value(config[field])
            } else {
                defaults[key] = Self.value(config[field])
            }
        }
    }

    private mutating func readHostOptions(_ host: JSONValue) {
        let composeKeys: KeyValuePairs = [
            "CapAdd": "cap_add", "CapDrop": "cap_drop", "Init": "init", "ReadonlyRootfs": "read_only",
            "Sysctls": "sysctls", "Dns": "dns", "ExtraHosts": "extra_hosts", "Memory": "mem_limit",
            "SecurityOpt": "security_opt", "GroupAdd": "group_add", "DnsOptions": "dns_opt",
        ]
        for (field, key) in composeKeys { keys[key] = Self.value(host[field]) }
        keys["tmpfs"] = Self.value(.array(host["Tmpfs"].members.keys.sorted().map(JSONValue.string)))
    }

    private mutating func readLabels(_ labels: JSONValue, besides imageLabels: JSONValue) {
        let own = labels.members.filter { name, value in
            !name.hasPrefix("com.docker.") && !name.hasBytePrefix(Labels.prefix) && imageLabels[name] != value
        }
        keys["labels"] = Self.value(.object(own))
    }

    private mutating func readLimits(_ host: JSONValue) {
        if host["ShmSize"].integer != Self.defaultSharedMemoryBytes { keys["shm_size"] = Self.value(host["ShmSize"]) }
        if let nanoCPUs = host["NanoCpus"].integer, nanoCPUs > 0 { keys["cpus"] = .number("\(Double(nanoCPUs) / 1e9)") }
        for limit in host["Ulimits"].items {
            let bounds = ["Soft", "Hard"].map { bound in
                YAMLValue.Entry(key: bound.lowercased(), value: .number("\(limit[bound].integer ?? 0)"))
            }
            keys.set(["ulimits", limit["Name"].text ?? ""], to: .inline(.mapping(bounds)))
        }
    }

    private mutating func readHealthCheck(_ check: JSONValue) {
        keys["healthcheck"] = Self.value(["test": check["Test"], "retries": check["Retries"]])
        let composeKeys: KeyValuePairs = ["Interval": "interval", "Timeout": "timeout", "StartPeriod": "start_period"]
        for (field, key) in composeKeys {
            keys["healthcheck"]?[key] = check[field].integer.map { nanoseconds in .text("\(nanoseconds / 1_000_000)ms")
            }
        }
    }

    /// Converts a value of Docker's API for a Compose file. Returns nil if it is empty, false or 0.
    private static func value(_ json: JSONValue) -> YAMLValue? {
        switch json {
        case .string(let text) where !text.isEmpty: .text(Escape.dollars(text))
        case .integer(let number) where number != 0: .number("\(number)")
        case .bool(true): .flag(true)
        case .array(let items) where !items.isEmpty: .list(items.map { value($0) ?? .text("") })
        case .object(let members) where !members.isEmpty:
            members.keys.sorted().reduce(into: YAMLValue.mapping([])) { mapping, key in mapping[key] = value(json[key])
            }
        default: nil
        }
    }
}
