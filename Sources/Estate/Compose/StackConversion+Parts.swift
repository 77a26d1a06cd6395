extension StackConversion {
    /// Distinguishes Swarm configs from secrets, which share their conversion code.
    enum AttachmentKind: String {
        case config, secret
        var folder: String { "\(rawValue)s" }
        /// Swarm's size limit for a config or secret, in bytes.
        var limit: Int { self == .secret ? 512_000 : 1_024_000 }
    }

    func networks(_ cursor: Cursor?) -> [String: YAMLValue] {
        let known = [
            "driver", "driver_opts", "attachable", "internal", "external", "name", "ipam", "labels", "enable_ipv4",
            "enable_ipv6",
        ]
        return declarations(cursor, of: "network", known: known) { name, mapping in
            if let external = external(name, mapping) { return external }
            var network = YAMLValue.mapping([])
            network["name"] = mapping["name"]?.value(.text)
            let driver = mapping["driver"]?.value(.text)?.text
            if let driver, driver != "overlay", driver != "bridge" {
                mapping["driver"]?.fault(
                    "a stack cannot use the network driver `\(driver)`",
                    "remove `driver`: the stack's networks are overlays"
                )
            } else if driver == "bridge" {
                mapping["driver"]?.note("converted to an overlay network, which spans all hosts")
            }
            network["driver"] = .text("overlay")
            network["driver_opts"] = mapping["driver_opts"]?.value(.pairs)
            for key in ["attachable", "internal"] { network[key] = mapping[key]?.value(.flag) }
            network["labels"] = mapping["labels"]?.value(.labels)
            network["ipam"] = mapping["ipam"].flatMap(ipam)
            for key in ["enable_ipv4", "enable_ipv6"] { mapping[key]?.note("ignored: the stack's networks use IPv4") }
            return network
        }
    }

    private func ipam(_ cursor: Cursor) -> YAMLValue? {
        guard
            let mapping = cursor.mapping(
                "`ipam: { config: [{ subnet: 172.20.0.0/16 }] }`",
                known: ["driver", "config", "options"]
            )
        else { return nil }
        mapping["options"]?.note("ignored: Swarm assigns container addresses itself")
        var ipam = YAMLValue.mapping([])
        ipam["driver"] = mapping["driver"]?.value(.text)
        let pools: [YAMLValue]? = mapping["config"]?.list("a list of `{ subnet: … }`")?.compactMap { item in
            let keys = ["subnet", "gateway", "ip_range", "aux_addresses"]
            guard let pool = item.mapping("`{ subnet: 172.20.0.0/16 }`", known: keys) else { return nil }
            for key in keys.dropFirst() { pool[key]?.note("ignored: a stack can set the subnet only") }
            return pool["subnet"]?.value(.text).map { .mapping([.init(key: "subnet", value: $0)]) }
        }
        ipam["config"] = pools?.asList
        return ipam
    }

    func attachments(_ cursor: Cursor?, kind: AttachmentKind) -> [String: YAMLValue] {
        let known = ["file", "environment", "content", "external", "name", "labels", "template_driver"]
        return declarations(cursor, of: kind.rawValue, known: known) { name, mapping in
            if let external = external(name, mapping) { return external }
            guard let content = content(of: mapping, kind: kind) else { return .mapping([]) }
            guard faults.spend(content.count, of: .attachedBytes, at: mapping.position) else { return .mapping([]) }
            checkSize(of: content, mapping, name, kind)
            if let source = mapping["file"] { warnOfPlainKey(in: content, named: source.node.text ?? "", source) }
            let file = "\(kind.folder)/\(name)"
            attachments.append(Stack.Attachment(path: file, content: secrets.seal(file: content)))
            // Swarm configs and secrets are immutable, so the name includes a digest of the content.
            let base = mapping["name"]?.text("a name") ?? "\(spec.name)_\(name)"
            let driver = mapping["template_driver"]?.value(.text)
            let whole = (driver?.text.map { "\($0)\n" } ?? "") + StoredFile.encode(content)
            var attachment = YAMLValue.mapping([])
            attachment["name"] = .text("\(base.prefix(50))_\(secrets.digest(of: whole, length: 12))")
            attachment["file"] = .text("./\(file)")
            attachment["labels"] = mapping["labels"]?.value(.labels)
            attachment["template_driver"] = driver
            return attachment
        }
    }

    private static let sources = ["file", "environment", "content"]

    /// Reports a config or secret that Swarm would reject because it is empty or too large.
    private func checkSize(of content: [UInt8], _ mapping: MappingCursor, _ name: String, _ kind: AttachmentKind) {
        let size = secrets.seal(file: content).revealBytes().count
        guard size == 0 || size >= kind.limit, let source = Self.sources.lazy.compactMap({ mapping[$0] }).first else {
            return
        }
        if size == 0 {
            let remedy = "give it content, or remove it here and from the services that use it"
            source.fault("the \(kind.rawValue) `\(name)` is empty, which Swarm refuses", remedy)
        } else {
            let problem =
                "the \(kind.rawValue) `\(name)` is \(size / 1024) KiB, but Swarm requires less than \(kind.limit / 1024) KiB"
            source.fault(problem, "put it into the image or on a volume")
        }
    }

    private func content(of mapping: MappingCursor, kind: AttachmentKind) -> [UInt8]? {
        let sources = Self.sources.filter { mapping[$0] != nil }
        guard sources.count == 1 else {
            mapping.faults.add(
                sources.isEmpty
                    ? "the \(kind.rawValue) has no content"
                    : "the \(kind.rawValue) has more than one source of content",
                "set exactly one of `file: ./path`, `environment: VARIABLE`, `content: text`",
                path: mapping.path,
                at: mapping.position
            )
            return nil
        }
        if let file = mapping["file"] {
            return file.text("a path such as `./site.conf`").flatMap { bytes(of: $0, namedBy: file) }
        }
        if let text = mapping["content"] { return text.text("the content as a string").map { Array($0.utf8) } }
        guard let source = mapping["environment"], let name = source.text("the name of a variable") else { return nil }
        if let value = copy(of: name, at: source) { return Array(value.utf8) }
        source.fault(
            "the variable `\(name)` is not set",
            "set `env: { \(name): !secret … }` for `\(spec.name)` in the estate file"
        )
        return nil
    }

    /// Converts a declaration with `external: true` or `external: { name: … }`. Returns nil if the resource is not
    /// external.
    func external(_ name: String, _ mapping: MappingCursor) -> YAMLValue? {
        guard let cursor = mapping["external"] else { return nil }
        var declared: YAMLValue?
        if cursor.isMapping {
            declared = cursor.mapping("`external: true`", known: ["name"])?["name"]?.value(.text)
        } else if cursor.flag() != true {
            return nil
        }
        return .mapping([
            .init(key: "external", value: .flag(true)),
            .init(key: "name", value: mapping["name"]?.value(.text) ?? declared ?? .text(name)),
        ])
    }

    func declarations(
        _ cursor: Cursor?,
        of kind: String,
        known: [String],
        convert: (String, MappingCursor) -> YAMLValue
    ) -> [String: YAMLValue] {
        var parts: [String: YAMLValue] = [:]
        for entry in cursor?.mapping("a mapping of \(kind)s")?.entries ?? [] where !entry.key.hasPrefix("x-") {
            let isNetwork = kind == "network"
            if isNetwork ? !Names.isService(entry.key, in: spec.name) : !Names.isCompose(entry.key) {
                let remedy = "use letters and digits, separated by " + (isNetwork ? "`-` or `_`" : "`-`, `_` or `.`")
                entry.name.fault("`\(entry.key)` is not a valid \(kind) name", remedy)
            }
            let empty = MappingCursor(
                entries: [],
                position: entry.name.position,
                path: entry.value.path,
                faults: faults
            )
            let mapping = entry.value.node.isNull ? empty : entry.value.mapping("a mapping")
            guard let mapping else {
                parts[entry.key] = .mapping([])
                continue
            }
            mapping.refuseUnknown(among: known)
            parts[entry.key] = convert(entry.key, mapping)
        }
        return parts
    }
}
