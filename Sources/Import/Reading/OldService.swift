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

    /// Its Compose project, its stack, or its own name.
    var group: String
    var name: String
    var image: String
    /// Where no registry has it.
    var localImage: String?
    var environment: [String: String]
    var keys = YAMLValue.mapping([])
    var mounts: [Mount]
    var ports: [(published: Int, target: String, isPublic: Bool)]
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

    private init(container: JSONValue, image found: JSONValue) {
        let (config, host, own) = (
            container["Config"], container["HostConfig"], String(container["Name"].text?.dropFirst() ?? "")
        )
        let label = { (name: String) in config["Labels"]["com.docker.compose.\(name)"].text }
        let named = config["Image"].text ?? ""
        let isDiscourse = named.hasBytePrefix("local_discourse/")
        (group, name) = (label("project") ?? (isDiscourse ? "discourse" : own), label("service") ?? own)
        composeFiles =
            label("project.config_files")?.split(separator: ",").map {
                Paths.join(label("project.working_dir") ?? "", String($0))
            } ?? []
        containers[own] = host["RestartPolicy"]["Name"].text.flatMap { $0.isEmpty ? nil : $0 } ?? "no"
        // Its tag may lead to another image by now.
        let digest =
            ImageReference(named).digest
            ?? found["RepoDigests"].items.compactMap(\.text).first {
                $0.hasPrefix(ImageReference(named).repository + "@")
            }.flatMap { ImageReference($0).digest }
        image = digest.map { "\(named.prefix { $0 != "@" })@\($0)" } ?? named
        localImage =
            digest == nil || ["127.", "localhost"].contains(where: named.hasPrefix) ? container["Image"].text : nil
        environment = config["Env"].items.filter { !found["Config"]["Env"].items.contains($0) }.compactMap(\.text)
            .reduce(into: [:]) {
                $0[String($1.prefix { $0 != "=" })] = String($1.drop { $0 != "=" }.dropFirst())
            }
        mounts = container["Mounts"].items.filter { $0["Type"] != "tmpfs" }.map {
            Mount(
                path: $0["Source"].text ?? "",
                volume: $0["Name"].text,
                target: $0["Destination"].text ?? "",
                isReadOnly: $0["RW"] == false
            )
        }.sorted { $0.target < $1.target }
        ports = host["PortBindings"].members.flatMap { target, bindings in
            bindings.items.compactMap { one in
                Int(one["HostPort"].text ?? "").map {
                    ($0, target.replacingBytes("/tcp", with: ""), one["HostIp"] != "127.0.0.1")
                }
            }
        }.sorted { $0.0 < $1.0 }
        for (key, name) in [
            ("Entrypoint", "entrypoint"), ("Cmd", "command"), ("WorkingDir", "working_dir"), ("User", "user"),
            ("StopSignal", "stop_signal"), ("Tty", "tty"),
        ] {
            let isOwn = config[key] != found["Config"][key] || key == "Cmd" && keys["entrypoint"] != nil
            if isOwn { keys[name] = Self.value(config[key]) } else { defaults[name] = Self.value(config[key]) }
        }
        for (key, name) in [
            ("CapAdd", "cap_add"), ("CapDrop", "cap_drop"), ("Init", "init"), ("ReadonlyRootfs", "read_only"),
            ("Sysctls", "sysctls"), ("Dns", "dns"), ("Memory", "mem_limit"),
        ] {
            keys[name] = Self.value(host[key])
        }
        keys["tmpfs"] = Self.value(.array(host["Tmpfs"].members.keys.sorted().map(JSONValue.string)))
        keys["extra_hosts"] = Self.value(
            .array(host["ExtraHosts"].items.filter { $0.text?.hasSuffix("host-gateway") == false })
        )
        keys["labels"] = Self.value(
            .object(
                config["Labels"].members.filter {
                    !$0.key.hasPrefix("com.docker.") && !$0.key.hasBytePrefix(Labels.prefix)
                        && found["Config"]["Labels"][$0.key] != $0.value
                }
            )
        )
        if host["ShmSize"].integer != 64 << 20 { keys["shm_size"] = Self.value(host["ShmSize"]) }
        if let cpus = host["NanoCpus"].integer, cpus > 0 { keys["cpus"] = .number("\(Double(cpus) / 1e9)") }
        for limit in host["Ulimits"].items {
            keys.set(
                ["ulimits", limit["Name"].text ?? ""],
                to: .inline(
                    .mapping(
                        ["Soft", "Hard"].map {
                            .init(key: $0.lowercased(), value: .number("\(limit[$0].integer ?? 0)"))
                        }
                    )
                )
            )
        }
        if config["Healthcheck"] != found["Config"]["Healthcheck"] {
            keys["healthcheck"] = Self.value([
                "test": config["Healthcheck"]["Test"], "retries": config["Healthcheck"]["Retries"],
            ])
            for (key, name) in [("Interval", "interval"), ("Timeout", "timeout"), ("StartPeriod", "start_period")] {
                keys["healthcheck"]?[name] = config["Healthcheck"][key].integer.map { .text("\($0 / 1_000_000)ms") }
            }
        }
        unnamedPrivileges =
            container["NetworkSettings"]["Networks"].members.keys.map { Privilege(.externalNetwork, $0) }
            + [Privilege(.logDriver, host["LogConfig"]["Type"].text ?? "")]
        if host["NetworkMode"] == "host" { keys["network_mode"] = .text("host") }
        if own != name, !own.hasPrefix(group) { keys["container_name"] = .text(own) }
        keys["restart"] = .text("always")
        isDatabase =
            isDiscourse
            || ["postg", "redis", "valkey", "mongo", "mysql", "mariadb", "timescale", "pgvector"].contains {
                named.contains($0)
            }
        keys["stop_grace_period"] = isDatabase ? .text("10m") : config["StopTimeout"].integer.map { .text("\($0)s") }
        if host["Privileged"] == true || !(host["Devices"].items + host["DeviceRequests"].items).isEmpty
            || host["PidMode"] == "host"
        {
            obstacle = "is privileged or has devices, which no Swarm gives"
        } else if mounts.contains(where: { $0.path.hasSuffix("docker.sock") }) {
            obstacle = "manages Docker, as Trivet does here"
        } else if host["AutoRemove"] == true {
            obstacle = "is removed when it stops, so there would be no way back; run it without --rm"
        }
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
        (swarm, containers, group) = (spec, [:], spec["Labels"][Labels.stack].text ?? whole)
        name = String(whole.trimmingPrefix(group + "_"))
        ports = spec["EndpointSpec"]["Ports"].items.compactMap { port in
            port["PublishedPort"].integer.map {
                (Int($0), "\(port["TargetPort"].integer ?? 0)\(port["Protocol"] == "udp" ? "/udp" : "")", true)
            }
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

    /// Nil for what is empty, false or 0.
    private static func value(_ json: JSONValue) -> YAMLValue? {
        switch json {
        case .string(let text) where !text.isEmpty: .text(Escape.dollars(text))
        case .integer(let number) where number != 0: .number("\(number)")
        case .bool(true): .flag(true)
        case .array(let items) where !items.isEmpty: .list(items.map { value($0) ?? .text("") })
        case .object(let members) where !members.isEmpty:
            members.keys.sorted().reduce(into: YAMLValue.mapping([])) { $0[$1] = value(json[$1]) }
        default: nil
        }
    }
}
