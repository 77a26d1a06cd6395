import Planning

/// OSDs that go.
extension CephWork {
    /// Ceph itself refuses to purge one that is up.
    ///
    /// - Parameter host: where it was, if that can be reached.
    func purge(_ osd: Int, on host: String?) async throws {
        if let host { try await on(host, CephCommands.stopOSD(osd), "stopping osd.\(osd) failed") }
        try await order([
            CephOrder("osd down", ["ids": .list(["\(osd)"])]),
            CephOrder("osd purge-actual", ["id": .number(osd), "yes_i_really_mean_it": .flag(true)]),
        ])
        if let host { try await on(host, CephCommands.removeOSD(osd), "removing the directory of osd.\(osd) failed") }
    }

    /// It stays up until nothing on it is needed: it is one of those that its data is copied from.
    func retire(_ osd: Int, on host: String) async throws {
        try await order([CephOrder("osd out", ["ids": .list(["\(osd)"])])])
        try await waitUntilSpare(osd, of: host)
        try await purge(osd, on: host)
    }

    /// As long as Ceph gets on with it.
    private func waitUntilSpare(_ osd: Int, of host: String) async throws {
        var left = Int.max
        try await work.time.poll(within: .seconds(600), every: .seconds(1), telling: work.report) {
            guard !work.isStopping() else {
                throw Failure(
                    .interrupted,
                    "osd.\(osd) is still being emptied, and Ceph goes on with that",
                    host: host,
                    next: "trivet apply goes on from here"
                )
            }
            let usage = await usage(of: [osd])
            if usage?.spare.contains(osd) ?? false { return .done(()) }
            guard let groups = usage?.loads[osd]?.groups else { return .waiting("waiting for a manager of Ceph") }
            defer { left = min(left, groups) }
            let isMoving = if groups < left { true } else { await cluster()?.isCopying ?? false }
            return .waiting("\(groups) placement groups are still on osd.\(osd) of \(host)", isMoving: isMoving)
        } late: { _ in
            throw Failure(
                .timeout,
                "osd.\(osd) is not empty, and for 10 min nothing has moved away from it",
                host: host,
                next: "see `trivet storage`, then run `trivet apply` again"
            )
        }
    }
}
