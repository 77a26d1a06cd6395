import Escaping

extension ServiceConversion {
    func privileges(externals: Set<ExternalPart>) -> [Privilege] {
        var access = ServiceAccess(stack: stack.spec.name, externals: externals)
        // A stranger can choose the value of a secret, so mounts are judged as Docker gets them.
        var revealed: [SealedText.Part] = []
        let sources = mounts.map { mount in YAMLValue.mapping(mount.entries.filter { $0.key != "target" }) }.unique
        access.mounts = sources.map { mount in
            accessed(mount) { text in
                let sealed = stack.secrets.seal(text)
                if sealed.hasSecrets { revealed += sealed.parts }
                return sealed.reveal()
            }
        }
        access.capabilities = output["cap_add"]?.items.compactMap(\.text) ?? []
        access.networks = usedNetworks.map {
            $0 == "host" && parts.networks[$0] == nil ? $0 : dockerName($0, in: parts.networks)
        }
        access.secrets = usedSecrets.map { dockerName($0, in: parts.secrets) }
        access.configs = usedConfigs.map { dockerName($0, in: parts.configs) }
        access.logDriver = output["logging"]?["driver"]?.text
        let secrets = SealedText(parts: revealed)
        return access.privileges.map {
            Privilege($0.kind, stack.secrets.shown(secrets.masking($0.name)), isReadOnly: $0.isReadOnly)
        }
    }

    /// Services usually ask for `SYS_ADMIN` in order to mount something.
    func noteDeniedMounts(_ capabilities: Cursor?) {
        for item in capabilities?.items ?? [] {
            let name = (item.node.text ?? "").uppercased().trimmingBytePrefix("CAP_")
            guard name == "SYS_ADMIN" || name == "ALL" else { continue }
            item.note(
                "on hosts with AppArmor, the container cannot mount file systems even with this capability. If it needs to, use a volume or mount them on the host"
            )
        }
    }

    private func dockerName(_ key: String, in declarations: [String: YAMLValue]) -> String {
        declarations[key]?["name"]?.text ?? "\(stack.spec.name)_\(key)"
    }

    private func accessed(_ rendered: YAMLValue, reveal: (String) -> String) -> ServiceAccess.Mount {
        let source = rendered["source"]?.text ?? ""
        var mount = ServiceAccess.Mount(
            kind: rendered["type"]?.text ?? "",
            source: reveal(source),
            isReadOnly: rendered["read_only"] != nil
        )
        guard mount.kind == "volume", let volume = parts.volumes.rendered[source] else { return mount }
        mount.source = dockerName(source, in: parts.volumes.rendered)
        mount.driver = volume["driver"]?.text
        for option in ["type", "o", "device"] {
            mount.options[option] = volume["driver_opts"]?[option]?.text.map(reveal)
        }
        return mount
    }
}

extension Cursor {
    /// The agents obey labels that start with `trivet.`. A stack that set them could take another's visitors or updates.
    func labels() -> YAMLValue? {
        for entry in ComposeMerge.keyed(node).entries where entry.key.lowercased().hasBytePrefix(Labels.prefix) {
            faults.add(
                "the label `\(entry.key)` is reserved: only Trivet sets labels that start with `\(Labels.prefix)`",
                "remove it; routes, metrics and updates are set in the estate file",
                path: path,
                at: entry.position
            )
        }
        return options()
    }

    /// Pairs whose keys are checked. A secret in a key is filled in later, and could turn it into any other.
    func options() -> YAMLValue? {
        let pairs = value(.pairs)
        for entry in pairs?.entries ?? [] where entry.key.containsBytes(String(SecretTable.open)) {
            fault("the key `\(entry.key)` contains a secret", "use secrets only in values")
        }
        return pairs
    }
}
