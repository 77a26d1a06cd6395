extension ServiceConversion {
    func networks(_ mapping: MappingCursor) {
        if let mode = mapping["network_mode"] { return networkMode(mode, mapping) }
        guard let cursor = mapping["networks"] else {
            usedNetworks.insert("default")
            return
        }
        var networks: [YAMLValue.Entry] = []
        if cursor.isList {
            for item in cursor.list("a list of networks") ?? [] {
                guard let name = item.text("a network's name"), use(name, item) else { continue }
                networks.append(.init(key: name, value: .mapping([])))
            }
        } else {
            for entry in cursor.mapping("a list of networks")?.entries ?? [] where use(entry.key, entry.name) {
                networks.append(.init(key: entry.key, value: options(entry.value)))
            }
        }
        output["networks"] = .mapping(networks)
    }

    private func use(_ name: String, _ cursor: Cursor) -> Bool {
        guard name == "default" || parts.networks[name] != nil else {
            cursor.fault("the network `\(name)` is not declared", "add `networks: { \(name): {} }` at the top level")
            return false
        }
        usedNetworks.insert(name)
        return true
    }

    private func options(_ cursor: Cursor) -> YAMLValue {
        let ignored = [
            "ipv4_address", "ipv6_address", "priority", "gw_priority", "link_local_ips", "mac_address", "driver_opts",
            "interface_name",
        ]
        guard !cursor.node.isNull, let mapping = cursor.mapping("`{ aliases: [name] }`", known: ["aliases"] + ignored)
        else { return .mapping([]) }
        for key in ignored { mapping[key]?.note("ignored: Swarm assigns container addresses itself") }
        var options = YAMLValue.mapping([])
        options["aliases"] = mapping["aliases"]?.value(.list(.text))
        return options
    }

    private func networkMode(_ cursor: Cursor, _ mapping: MappingCursor) {
        guard let mode = cursor.text("`host`") else { return }
        switch mode {
        case "bridge", "default":
            cursor.note("ignored: the service is on the stack's network")
            usedNetworks.insert("default")
        case "host":
            mapping["networks"]?.fault("`networks` and `network_mode` cannot be used together", "remove one of the two")
            usedNetworks.insert(mode)
            output["networks"] = .mapping([.init(key: mode, value: .mapping([]))])
        default:
            cursor.fault(
                "Swarm cannot honour `network_mode: \(mode)`",
                mode == "none"
                    ? "use `networks: [alone]` instead, and `networks: { alone: { internal: true } }` at the top level"
                    : "remove it: services of a stack share its network"
            )
        }
    }

    /// Converts the service's `configs` or `secrets` to Compose's long syntax.
    func attached(_ cursor: Cursor?, kind: StackConversion.AttachmentKind) -> YAMLValue? {
        let known = ["source", "target", "uid", "gid", "mode"]
        let declared = kind == .config ? parts.configs : parts.secrets
        let items: [YAMLValue]? = cursor?.list("a list of \(kind.folder)")?.compactMap { item in
            var attachment = YAMLValue.mapping([])
            if item.isMapping {
                guard let mapping = item.mapping("`{ source: name, target: /path }`", known: known),
                    let source = mapping.require("source", "add `source: name`")?.value(.text)
                else { return nil }
                attachment["source"] = source
                for key in ["target", "uid", "gid"] { attachment[key] = mapping[key]?.value(.text) }
                attachment["mode"] = mapping["mode"].flatMap(fileMode)
            } else {
                attachment["source"] = item.value(.text)
            }
            guard let source = attachment["source"]?.text else { return nil }
            guard declared[source] != nil else {
                item.fault(
                    "the \(kind.rawValue) `\(source)` is not declared",
                    "add `\(kind.folder): { \(source): { file: ./\(source) } }` at the top level"
                )
                return nil
            }
            if kind == .config { usedConfigs.insert(source) } else { usedSecrets.insert(source) }
            return attachment
        }
        return items.flatMap { $0.isEmpty ? nil : .list($0) }
    }

    /// Parses a file mode as Compose does: `0440` is octal and `440` is decimal. The result is always decimal.
    private func fileMode(_ cursor: Cursor) -> YAMLValue? {
        let parse = { (text: String) -> Int? in
            let digits = text.hasPrefix("0o") ? String(text.dropFirst(2)) : text
            return Int(digits, radix: text.hasPrefix("0") ? 8 : 10)
        }
        let written = cursor.text("a mode such as `0440`", as: "a valid file mode", where: { parse($0) != nil })
        guard let text = written, let mode = parse(text) else { return nil }
        if !text.hasPrefix("0"), Int(text, radix: 8) != nil {
            cursor.note(
                "`\(text)` is decimal and means the file mode 0\(String(mode, radix: 8)), as in Compose: use `0\(text)`"
            )
        }
        return .number(String(mode))
    }
}
