import Planning

extension HostBackups.BackupRequest {
    /// Puts the requests for dumps first, so that the volumes of their stacks wait for them.
    package static func batches(_ requests: [Self]) -> [[Self]] {
        let dumps = requests.filter { $0.item.kind == .dump }
        let others = requests.filter { $0.item.kind != .dump }
        // An empty batch is sent too, because it makes the hosts refresh their lists of items.
        return dumps.isEmpty ? [others] : [dumps, others]
    }
}
