extension Semantics {
    /// A copy on the machines that it is a copy of helps nobody.
    func backup() {
        guard estate.storesOwnBackups, let target = estate.backup?.target, let cursor = root["backup"] else { return }
        let place = cursor.mappingValue("to") ?? cursor
        guard case .remote(_, let server, _) = target.server, let host = host(reachedAs: server) else {
            return place.note(BackupTarget.insideWarning("\(target)"))
        }
        place.fault(
            "`\(server)` is the estate's own host `\(host.name)`, which the backup is to outlive",
            "name a machine elsewhere"
        )
    }

    private func host(reachedAs server: String) -> Host? {
        estate.hosts.first { host in
            if case .remote(_, server, _) = host.ssh { return true }
            return host.address == server || host.name == server
        }
    }
}
