/// A service's mount of a named volume.
package struct VolumeUse {
    package var volume: String
    var isReadOnly: Bool
    var cursor: Cursor
}

extension ServiceConversion {
    /// The service's mounts that need exclusive access to a volume. On CephFS this includes read-only mounts, because
    /// Docker does not tell the driver about the mount mode. With local storage, only writers can conflict.
    package var exclusiveMounts: [VolumeUse] {
        volumeUses.filter { use in
            guard let volume = parts.volumes.own[use.volume], volume.exclusive else { return false }
            return !use.isReadOnly || stack.estate.storage.engine == .ceph
        }
    }

    fileprivate func sharingAdvice(_ volume: String) -> String {
        "`volumes: { \(volume): { exclusive: false } }` for `\(stack.spec.name)` in the estate file"
            + " if it holds no database, such as SQLite"
    }
}

extension StackConversion {
    /// Reports an error for a service whose tasks would run on several hosts, but use a volume that only one host can
    /// mount at a time.
    func checkExclusive(_ services: [ServiceConversion]) {
        for service in services {
            checkOrder(service)
            checkSpread(service)
        }
    }

    private func checkSpread(_ service: ServiceConversion) {
        // Allow a global service if volumes are local directories, because each task then uses a separate volume on its
        // own host.
        let hasVolumePerHost = service.replicas == nil && estate.storage.engine == .directory
        guard let reason = service.reasonToSpread, !hasVolumePerHost else { return }
        var seen: Set<String> = []
        for use in service.exclusiveMounts where seen.insert(use.volume).inserted {
            use.cursor.fault(
                "the volume `\(use.volume)` is exclusive, so only one host can mount it, but \(reason)",
                "run one replica, or set \(service.sharingAdvice(use.volume))"
            )
        }
    }

    /// Rejects `start-first` for a service with an exclusive volume, because the new task cannot mount it until the old
    /// task releases it.
    private func checkOrder(_ service: ServiceConversion) {
        guard let use = service.exclusiveMounts.first else { return }
        for key in ["update_config", "rollback_config"]
        where service.deploy[key]?["order"]?.text == "start-first" {
            let config = service.cursor.mappingValue("deploy")?.mappingValue(key)
            config?.mappingValue("order")?.fault(
                "with `start-first`, the new task needs the volume `\(use.volume)` before the old task releases it",
                "set `order: stop-first`, or \(service.sharingAdvice(use.volume))"
            )
        }
    }
}

extension StackConversion {
    /// Collects the mounts of external volumes. They are validated later, once the stacks that own those volumes have
    /// been read.
    func externalUses(_ services: [ServiceConversion]) -> [ExternalUse] {
        services.flatMap { service in
            service.volumeUses.compactMap { use in
                guard let declared = service.parts.volumes.rendered[use.volume], declared["external"] != nil,
                    let name = declared["name"]?.text
                else { return nil }
                return ExternalUse(
                    volume: name,
                    file: use.cursor.position.file ?? spec.compose,
                    line: use.cursor.position.line,
                    column: use.cursor.position.column,
                    path: use.cursor.path
                )
            }
        }
    }
}
