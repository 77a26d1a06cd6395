extension EstateValidator {
    /// Reports a backup repository that is stored inside the estate, where it would be lost along with the original
    /// data.
    func backup() {
        guard estate.storesOwnBackups, let target = estate.backup?.target, let cursor = root["backup"] else { return }
        let place = cursor.mappingValue("to") ?? cursor
        guard case .remote(_, let server, _) = target.server, let host = host(reachedAs: server) else {
            return place.warn(BackupTarget.insideWarning("\(target)"))
        }
        place.fault(
            "`\(server)` is the estate's own host `\(host.name)`, so the backups would be lost along with it",
            "use a server outside the estate"
        )
    }

    private func host(reachedAs server: String) -> Host? {
        estate.hosts.first { host in
            if case .remote(_, server, _) = host.ssh { return true }
            return host.address == server || host.name == server
        }
    }
}
