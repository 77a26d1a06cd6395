/// Keeps the tasks that share an exclusive volume on one host. See docs/internals/files.md, "Services that share a
/// volume".
extension StackConversion {
    func groupServices(_ services: [ServiceConversion]) {
        guard estate.hosts.count > 1 else { return }
        let shared = sharedVolumes(of: services)
        for group in VolumeLabel.groups(of: services, volumes: { $0.usedVolumes.intersection(shared) }) {
            if estate.storage.engine == .directory, isSpreadOnPurpose(group) { continue }
            // Give all services that share a volume each other's placement constraints. They may be deployed one after
            // another, and the first must pick a host that suits the rest.
            let common = group.filter { !$0.isJob }.flatMap(\.placementConstraints).unique
            let addedBytes = group.count * common.reduce(0) { $0 + $1.utf8.count + 32 }
            guard faults.spend(addedBytes, of: .bytes, at: nil) else { return }
            for service in group { service.join(volumes: service.usedVolumes.intersection(shared), under: common) }
        }
    }

    /// Returns the volumes that several tasks use but only one host can mount at a time. Jobs are not counted, because
    /// a job starts on the host where a service already uses the volume.
    private func sharedVolumes(of services: [ServiceConversion]) -> Set<String> {
        var tasks: [String: Int] = [:]
        for service in services where !service.isJob {
            for volume in service.usedVolumes { tasks[volume, default: 0] += (service.replicas ?? 1) > 1 ? 2 : 1 }
        }
        return Set(services.flatMap(\.exclusiveMounts).map(\.volume)).filter { tasks[$0, default: 0] > 1 }
    }

    /// Whether the Compose file deliberately places these services on different hosts. Without CephFS that is valid
    /// even if they name the same volume, because each host has a separate copy.
    private func isSpreadOnPurpose(_ group: [ServiceConversion]) -> Bool {
        let placements = Set(group.map { Set($0.placementConstraints) }.filter { !$0.isEmpty })
        return placements.count > 1 || group.contains { $0.reasonToSpread != nil }
    }
}

extension ServiceConversion {
    var placementConstraints: [String] { deploy["placement"]?["constraints"]?.items.compactMap(\.text) ?? [] }

    /// Why the service's tasks cannot all run on one host. Nil if they can.
    var reasonToSpread: String? {
        guard let replicas else { return "this service runs on every host" }
        guard replicas > 1 else { return nil }
        if !published.isEmpty { return "\(replicas) replicas with a fixed port need \(replicas) hosts" }
        let limit = deploy["placement"]?["max_replicas_per_node"]?.text.flatMap { Int($0) } ?? 0
        return (1..<replicas).contains(limit) ? "`max_replicas_per_node` spreads the \(replicas) replicas" : nil
    }

    fileprivate func join(volumes: Set<String>, under common: [String]) {
        let labels = volumes.compactMap { parts.volumes.own[$0]?.name }.sorted().map(VolumeLabel.constraint(for:))
        deploy.setDefault("placement", .mapping([]))
        let constraints = (placementConstraints + common + labels).unique
        deploy["placement"]?["constraints"] = .texts(constraints)
        for volume in volumes {
            parts.remarks.insert("all tasks that mount the volume \(volume) run on one host and move together")
        }
    }
}
