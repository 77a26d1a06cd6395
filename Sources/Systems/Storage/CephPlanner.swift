import Estate
package import Planning

/// The observed state of Ceph on each host and in the cluster.
package struct ObservedCephState: Sendable, Equatable {
    /// The Ceph state of each reachable host, by host name.
    package var hosts: [String: HostCeph]
    /// The cluster's state, or nil if the monitors have no quorum.
    package var cluster: CephCluster?
}

/// Plans the actions that create the Ceph cluster and keep it in line with the estate file. It does no I/O and relies
/// only on the observed state, never on earlier runs.
package struct CephPlanner: Sendable {
    package var goal: CephGoal

    /// Returns the remaining actions in order, or the problem that blocks all of them.
    package func actions(_ seen: ObservedCephState) -> Result<[Action], Failure> {
        if let obstacle = obstacle(seen) { return .failure(obstacle) }
        guard let cluster = seen.cluster else { return .success(quorumActions(seen)) }
        var actions: [Action] = []
        let seeded = goal.members.map(\.host).filter { seen.hosts[$0]?.hasSeed ?? false }
        if !seeded.isEmpty { actions.append(.seal(hosts: seeded)) }
        return .success(actions + monitors(seen, cluster) + remainingActions(seen, cluster))
    }

    /// Returns the actions for a cluster without a quorum: either bootstrap it or start its stopped monitors.
    private func quorumActions(_ seen: ObservedCephState) -> [Action] {
        let sleeping = goal.members.filter { member in
            guard let host = seen.hosts[member.host], member.isMonitor else { return false }
            return host.has(monitor: member.host) && !host.runs(Self.monitorUnit(member.host))
        }
        guard needsBootstrap(seen) else {
            return sleeping.map { .start(unit: Self.monitorUnit($0.host), host: $0.host) }
        }
        let monitors = goal.members.filter(\.isMonitor).map(\.host)
        // Prefer bootstrap keys that have already been used to create a monitor.
        let seeded = goal.members.map(\.host).filter { seen.hosts[$0]?.hasSeed ?? false }
        let seed = seeded.first { seen.hosts[$0]?.has(monitor: $0) ?? false } ?? seeded.first
        let empty = CephCluster(fsid: goal.fsid, monitors: [:], quorum: [])
        return [.create(monitors: monitors, seed: seed)] + remainingActions(seen, empty)
    }

    /// Returns the actions that add and remove monitors. Dead monitors are removed before the additions and running
    /// ones after them, so that the quorum never shrinks in between.
    private func monitors(_ seen: ObservedCephState, _ cluster: CephCluster) -> [Action] {
        let wanted = goal.members.filter(\.isMonitor)
        let departed = cluster.monitors.keys.sorted().filter { name in
            guard let member = goal.member(name) else { return true }
            return !member.isMonitor && seen.hosts[name] != nil || isReplaced(member, seen, cluster)
        }
        let removable = departed.filter { name in
            let others = Set(cluster.monitors.keys).subtracting([name])
            return others.intersection(cluster.quorum).count * 2 > others.count
        }
        let removed: [Action] = removable.map {
            .removeMonitor(name: $0, host: seen.hosts[$0] == nil ? nil : $0)
        }
        let added: [Action] = wanted.filter { member in
            guard let host = seen.hosts[member.host] else { return false }
            return !host.has(monitor: member.host)
        }.map { .addMonitor(host: $0.host) }
        // Delete the leftover data of monitors that are no longer in the cluster.
        let left: [Action] = goal.members.filter { member in
            !member.isMonitor && cluster.monitors[member.host] == nil
                && seen.hosts[member.host]?.has(monitor: member.host) ?? false
        }.map { .removeMonitor(name: $0.host, host: $0.host) }
        let dead = Set(removable).subtracting(cluster.quorum)
        func isDead(_ action: Action) -> Bool {
            if case .removeMonitor(let name, _) = action { dead.contains(name) } else { false }
        }
        return removed.filter(isDead) + added + removed.filter { !isDead($0) } + left
    }

    /// Returns the actions that follow the monitors: cluster settings, each host's daemons, then pools and CephFS.
    private func remainingActions(_ seen: ObservedCephState, _ cluster: CephCluster) -> [Action] {
        var actions = settingActions(cluster) + departures(seen, cluster)
        for member in goal.members {
            guard let host = seen.hosts[member.host] else { continue }
            actions += daemons(of: member, host, seen, cluster)
        }
        actions += stored(cluster) + retirements(seen, cluster)
        return actions + fileActions(seen, after: actions)
    }

    private func settingActions(_ cluster: CephCluster) -> [Action] {
        var actions: [Action] = []
        let settings = goal.settings.filter { setting in
            cluster.settings["\(setting.who) \(setting.name)"].map { !Self.same($0, setting.value) } ?? true
        }
        if !settings.isEmpty { actions.append(.configure(settings)) }
        if !cluster.ratios.isNear(goal.ratios) { actions.append(.limit(goal.ratios)) }
        for (code, reason) in goal.muted.sorted(by: { $0.key < $1.key }) where !cluster.muted.contains(code) {
            actions.append(.mute(code: code, reason: reason))
        }
        let users = goal.users.filter { cluster.users[$0.name]?.capabilities != $0.capabilities }
        if !users.isEmpty { actions.append(.grant(users)) }
        return actions
    }

    private func daemons(
        of member: CephGoal.Member,
        _ host: HostCeph,
        _ seen: ObservedCephState,
        _ cluster: CephCluster
    )
        -> [Action]
    {
        var actions: [Action] = []
        let name = member.host
        let users =
            goal.users.map(\.name)
            + (member.isMonitor && cluster.users[CephNames.admin] != nil ? [CephNames.admin] : [])
        let lacking = users.filter { !host.holds($0, of: cluster) }
        if !lacking.isEmpty { actions.append(.hand(users: lacking, host: name)) }
        if member.isMonitor, host.has(monitor: name), !host.runs(Self.monitorUnit(name)), !cluster.monitors.isEmpty {
            actions.append(.start(unit: Self.monitorUnit(name), host: name))
        }
        actions += server(.manager, member, host, cluster)
        actions += disks(of: member, host, seen)
        return actions + server(.metadata, member, host, cluster)
    }

    private func server(_ server: CephServer, _ member: CephGoal.Member, _ host: HostCeph, _ cluster: CephCluster)
        -> [Action]
    {
        let name = member.host
        guard member.isServer else {
            return host.keys[server.entity(name)] == nil ? [] : [.remove(server, host: name)]
        }
        guard host.holds(server.entity(name), of: cluster) else { return [.serve(server, host: name)] }
        return host.runs(server.unit(name)) ? [] : [.start(unit: server.unit(name), host: name)]
    }

    private func disks(of member: CephGoal.Member, _ host: HostCeph, _ seen: ObservedCephState) -> [Action] {
        member.disks.compactMap { path in
            switch state(of: path, on: member, seen) {
            case .empty(let bytes):
                .prepare(
                    disk: path,
                    host: member.host,
                    bytes: path == CephFile.path ? member.fileBytes ?? bytes : bytes
                )
            case .whole(let osd): .adopt(osd: osd, disk: path, host: member.host)
            case .used(let osd): kept(osd, on: member.host, host, seen.cluster)
            case .refused: nil
            }
        }
    }

    /// Returns the action, if any, that makes the OSD on a listed disk run and store data.
    private func kept(_ osd: Int, on name: String, _ host: HostCeph, _ cluster: CephCluster?) -> Action? {
        guard host.runs("ceph-osd@\(osd)") else { return .start(unit: "ceph-osd@\(osd)", host: name) }
        guard let known = cluster?.osds[osd], known.isUp, !known.isIn else { return nil }
        return .readmit(osd: osd, host: name)
    }

    private func stored(_ cluster: CephCluster) -> [Action] {
        var actions: [Action] = goal.pools.compactMap { pool in
            guard let there = cluster.pools[pool.name] else { return .makePool(pool) }
            if let application = pool.application, !there.applications.contains(application) { return .makePool(pool) }
            return there.placementGroups < pool.placementGroups ? .growPool(pool) : nil
        }
        guard let files = cluster.fileSystems[goal.fileSystem.name] else {
            return actions + [.makeFileSystem(goal.fileSystem)]
        }
        var differing = goal.fileSystem
        differing.settings = differing.settings.filter { files.settings[$0.key] != $0.value }
        if !differing.settings.isEmpty { actions.append(.setFileSystem(differing)) }
        return actions
    }

    /// Whether all monitors on reachable hosts are running.
    package func isAwake(_ seen: ObservedCephState) -> Bool {
        goal.members.allSatisfy { member in
            guard let host = seen.hosts[member.host], host.has(monitor: member.host) else { return true }
            return host.runs(Self.monitorUnit(member.host))
        }
    }

    /// Describes the components that CephFS is still waiting for.
    package func missing(_ cluster: CephCluster) -> [String] {
        let down = cluster.osds.filter { !$0.value.isUp }.keys.sorted().map { "osd.\($0)" }
        let groups = cluster.groups - cluster.activeGroups
        let isActive = cluster.fileSystems[goal.fileSystem.name]?.isActive ?? false
        return down + (groups > 0 ? ["\(groups) of \(cluster.groups) placement groups"] : [])
            + (isActive ? [] : ["a metadata server"])
    }

    /// Compares two setting values, numerically if possible, because Ceph stores `2` as `2.000000`.
    private static func same(_ stored: String, _ wanted: String) -> Bool {
        if let left = Double(stored), let right = Double(wanted) { return left == right }
        return stored == wanted
    }

    package static func monitorUnit(_ host: String) -> String { "ceph-mon@\(host)" }
}

extension HostCeph {
    package func has(monitor name: String) -> Bool { monitors.contains { $0.name == name && $0.fsid != nil } }

    func runs(_ unit: String) -> Bool { services[unit].map { $0.isActive && $0.isEnabled } ?? false }

    /// Whether this host's key for the Ceph user matches the cluster's.
    func holds(_ user: String, of cluster: CephCluster) -> Bool {
        guard let known = cluster.users[user]?.fingerprint else { return false }
        return keys[user] == known
    }
}

extension CephGoal.Ratios {
    /// Compares the ratios with a tolerance, because Ceph stores them with less precision.
    fileprivate func isNear(_ other: CephGoal.Ratios) -> Bool {
        let pairs = [(nearFull, other.nearFull), (backfillFull, other.backfillFull), (full, other.full)]
        return pairs.allSatisfy { abs($0 - $1) < 0.001 }
    }
}
