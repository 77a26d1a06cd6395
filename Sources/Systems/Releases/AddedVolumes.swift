package import EngineTypes
import Estate
import Planning

/// The image volumes that an update adds, because the new image declares a `VOLUME` that its services do not mount.
package struct AddedVolumes: Sendable, Equatable, Codable {
    /// The new paths, by service.
    private var paths: [String: [String]] = [:]
    /// The services that the new volumes tie to their host.
    package private(set) var pinned: [String] = []
    /// Whether the paths are instead those from before a deployment, which its rollback mounts again.
    private var areFormer: Bool?

    /// Records the image volumes that a deployment may take away. Returns nil if the services have none.
    init?(mountedBy services: [Docker.Service]) {
        for service in services where !service.imageVolumes.isEmpty {
            paths[service.spec.name] = service.imageVolumes.map(\.path)
            if service.isPinned { pinned.append(service.spec.name) }
        }
        if paths.isEmpty { return nil }
        areFormer = true
    }

    /// Returns nil if the services have a mount for each declared path.
    ///
    /// - Parameter staysWithFiles: whether each host has its own volumes.
    package init?(declared: [String], services: [Docker.Service], staysWithFiles: Bool) {
        for service in services {
            let missing: [String] = service.missingVolumes(at: declared).map(\.path)
            guard !missing.isEmpty else { continue }
            paths[service.spec.name] = missing
            if staysWithFiles, !service.isJob, service.usualReplicas != nil { pinned.append(service.spec.name) }
        }
        if paths.isEmpty { return nil }
    }

    /// Mounts the volumes in a service's spec, or takes them out again for a rollback.
    func write(into spec: inout JSONValue, of service: Docker.Service, isRollback: Bool) {
        let name = service.spec.name
        var volumes: [ImageVolume] = (paths[name] ?? []).compactMap { ImageVolume(service: name, path: $0) }
        if areFormer == true { volumes = service.missingVolumes(at: volumes.map(\.path)) }
        guard !volumes.isEmpty else { return }
        var mounts = spec["TaskTemplate"]["ContainerSpec"]["Mounts"].items.filter { mount in
            !volumes.contains { $0.path == ImageVolume.clean(mount["Target"].text ?? "") }
        }
        if !isRollback || areFormer == true {
            mounts += volumes.map { Self.mount($0, of: service) }
            let pin = JSONValue.string(FilesLabel.constraint(for: name))
            let constraints: [JSONValue] = spec["TaskTemplate"]["Placement"]["Constraints"].items
            if pinned.contains(name), !constraints.contains(pin) {
                spec["TaskTemplate"]["Placement"]["Constraints"] = .array(constraints + [pin])
            }
            spec["UpdateConfig"]["Order"] = "stop-first"
            spec["RollbackConfig"]["Order"] = "stop-first"
        }
        spec["TaskTemplate"]["ContainerSpec"]["Mounts"] = .array(mounts)
    }

    private static func mount(_ volume: ImageVolume, of service: Docker.Service) -> JSONValue {
        var mount: JSONValue = ["Type": "volume"]
        mount["Source"] = .string(volume.source(replicas: service.usualReplicas))
        mount["Target"] = .string(volume.path)
        mount["VolumeOptions"]["DriverConfig"]["Name"] = .string(StackConversion.driver)
        mount["VolumeOptions"]["Labels"][Labels.stack] = .string(service.spec.labels?[Labels.stack] ?? "")
        return mount
    }
}
