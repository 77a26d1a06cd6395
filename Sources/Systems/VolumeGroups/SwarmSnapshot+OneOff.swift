package import EngineTypes
import Estate

extension SwarmSnapshot {
    /// Chooses the node for a one-off container of a service, so that it can mount the service's exclusive volumes.
    ///
    /// - Returns: the node's ID, or nil if the service's placement constraints should decide.
    package func node(forOneOffOf service: Docker.Service) -> String? {
        let usable = nodes.filter { $0.isReady && !$0.isDrained && service.isAllowed(on: $0) }
        if let volume = service.groupVolumes.min() {
            let key = VolumeLabel.key(of: volume)
            return usable.first { $0.spec?.labels?[key] == VolumeLabel.current.rawValue }?.id
        }
        let volumes: [String] = service.mounts.filter { $0.kind == "volume" }.compactMap(\.source)
        let users = tasks(mounting: volumes).filter(\.hasContainer)
        let usersOfAll = volumes.reduce(users) { rest, volume in
            let ids = Set(tasks(mounting: [volume]).map(\.id))
            return rest.filter { ids.contains($0.id) }
        }
        // A service that keeps crashing has no container, but its next task is already assigned to a node.
        let own = tasks.filter { $0.service == service.id && $0.isWanted }
        let ranked: [[Docker.Task]] = [own.filter(\.hasContainer), usersOfAll, own, users]
        let candidates: [String] = ranked.joined().compactMap(\.node)
        return candidates.first { id in usable.contains { $0.id == id } }
    }
}
