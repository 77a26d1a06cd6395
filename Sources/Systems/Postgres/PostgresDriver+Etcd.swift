import Planning

/// Changes etcd's members and the settings in it.
extension PostgresDriver {
    func etcd(on host: String) -> EtcdClient { EtcdClient(run: runner(on: host)) }

    /// - Parameter version: that of the host's data, or nil if it has none.
    func found(on host: String, version: Int?) async throws {
        let member = PostgresCluster.Member(host: host, address: goal.cluster.address(of: host) ?? "")
        let command = PostgresCommands.found(member, version: version ?? goal.version(on: host))
        try await run(command, on: host, "starting PostgreSQL's cluster failed")
        try await awaitQuorum(on: host)
    }

    /// Adds a member as a learner, which has no vote. A member that fails to start thus cannot cost the quorum.
    func join(_ host: String, _ seen: ObservedPostgres, through witness: String) async throws {
        let url = EtcdSystem.peerURL(of: goal.cluster.address(of: host) ?? "")
        try await changeEtcd(through: witness) { etcd in
            if try await !etcd.members().contains(where: { $0.peerURLs == [url] }) {
                try await etcd.addLearner(at: url)
            }
        }
        let members = try await etcd(on: witness).members()
        guard let own = members.first(where: { $0.peerURLs == [url] }) else { return }
        if own.name == nil {
            let peers = members.map { (name: $0 == own ? host : $0.name ?? $0.id, url: $0.peerURLs.first ?? "") }
            let version = seen.hosts[host]?.dataVersion ?? goal.version(on: host)
            try await run(PostgresCommands.join(peers, version: version), on: host, "starting etcd failed")
        }
        if own.isLearner == true { try await changeEtcd(through: witness) { try await $0.promote(own.id) } }
        try await awaitQuorum(on: host)
    }

    /// - Parameter awaitsQuorum: false if the quorum needs further members, which start next.
    func startEtcd(on host: String, isRestart: Bool, awaitsQuorum: Bool) async throws {
        if isRestart {
            for other in goal.cluster.hosts where other != host { try await awaitQuorum(on: other) }
        }
        try await run(PostgresCommands.restartEtcd, on: host, "starting etcd failed")
        if awaitsQuorum { try await awaitQuorum(on: host) }
    }

    func configure(isStrict: Bool, through witness: String) async throws {
        let change = EtcdTransaction(key: PatroniKeys.settingsKey, value: goal.settings.shared(isStrict: isStrict))
        try await changeEtcd(through: witness) { try await $0.commit(change) }
    }

    /// Repeats a change until etcd accepts it. It refuses changes of its members for some seconds after each one.
    func changeEtcd(through host: String, _ change: (EtcdClient) async throws -> Void) async throws {
        var last = Failure(.timeout, "etcd does not respond")
        try await work.time.poll(within: .seconds(60), every: .milliseconds(500)) {
            do {
                try await change(etcd(on: host))
                return .done(())
            } catch let failure as Failure where !work.isStopping() {
                last = failure
                return .waiting(nil)
            }
        } late: { _ in
            throw Failure(last.kind, last.what, host: host, words: last.words, next: Self.hint)
        }
    }

    private func awaitQuorum(on host: String) async throws {
        try await wait(for: "etcd on \(host)", within: .seconds(60)) {
            await etcd(on: host).isHealthy() ? .done(()) : .waiting(nil)
        }
    }
}
