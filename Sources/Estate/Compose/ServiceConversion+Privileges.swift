import Escaping

extension ServiceConversion {
    func privileges(externals: Set<ExternalPart>) -> [Privilege] {
        var access = ServiceAccess(stack: stack.spec.name, externals: externals)
        access.mounts = mounts.map(accessed)
        access.capabilities = output["cap_add"]?.items.compactMap(\.text) ?? []
        access.networks = usedNetworks.map {
            $0 == "host" && parts.networks[$0] == nil ? $0 : dockerName($0, in: parts.networks)
        }
        access.secrets = usedSecrets.map { dockerName($0, in: parts.secrets) }
        access.configs = usedConfigs.map { dockerName($0, in: parts.configs) }
        access.logDriver = output["logging"]?["driver"]?.text
        return access.privileges.map { Privilege($0.kind, stack.secrets.shown($0.name), isReadOnly: $0.isReadOnly) }
    }

    private func dockerName(_ key: String, in declarations: [String: YAMLValue]) -> String {
        declarations[key]?["name"]?.text ?? "\(stack.spec.name)_\(key)"
    }

    private func accessed(_ rendered: YAMLValue) -> ServiceAccess.Mount {
        let source = rendered["source"]?.text ?? ""
        var mount = ServiceAccess.Mount(
            kind: rendered["type"]?.text ?? "",
            source: source,
            isReadOnly: rendered["read_only"] != nil
        )
        guard mount.kind == "volume", let volume = parts.volumes.rendered[source] else { return mount }
        mount.source = dockerName(source, in: parts.volumes.rendered)
        mount.driver = volume["driver"]?.text
        for option in ["type", "o", "device"] { mount.options[option] = volume["driver_opts"]?[option]?.text }
        return mount
    }
}

extension Cursor {
    /// The agents obey labels that start with `trivet.`. A stack that set them could take another's visitors or updates.
    func labels() -> YAMLValue? {
        for entry in ComposeMerge.keyed(node).entries {
            // A secret in the name is filled in later, and could complete the prefix.
            let beforeSecret = entry.key.bytes(before: String(SecretTable.open))
            let isHidden = beforeSecret != entry.key && Labels.prefix.hasBytePrefix(beforeSecret)
            guard entry.key.lowercased().hasBytePrefix(Labels.prefix) || isHidden else { continue }
            faults.add(
                "the label `\(entry.key)` is reserved: only Trivet sets labels that start with `\(Labels.prefix)`",
                "remove it; routes, metrics and updates are set in the estate file",
                path: path,
                at: entry.position
            )
        }
        return value(.pairs)
    }
}
