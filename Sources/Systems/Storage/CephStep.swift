package import Planning

/// The apply step that sets up the Ceph cluster as ``CephPlanner`` plans it, and waits until CephFS is usable.
package struct CephStep: ClusterStep {
    package let goal: CephGoal

    package init(_ goal: CephGoal) { self.goal = goal }

    package var subject: String { "Ceph" }
    package var hint: String { "see `ceph status` on a monitor's host, then run `trivet apply` again" }

    package func observe(_ hosts: any HostAccess) async -> ObservedCephState { await CephExecutor(goal, hosts).see() }

    package func decide(_ seen: ObservedCephState) -> Decision<CephPlanner.Action> {
        let formation = CephPlanner(goal: goal)
        var decision: Decision<CephPlanner.Action>
        switch formation.actions(seen) {
        case .success(let actions):
            decision = Decision(actions)
            if actions.isEmpty {
                let missing = seen.cluster.map(formation.missing) ?? ["a quorum of the monitors"]
                decision.waiting = missing.isEmpty ? nil : missing.joined(separator: ", ")
                decision.isMoving = seen.cluster.map { $0.isProgressing && $0.osds.values.allSatisfy(\.isUp) } ?? false
            }
        case .failure(let failure): decision = Decision(failure: failure)
        }
        decision.refusals = formation.refusals(seen)
        decision.obstacles = formation.obstacles(seen)
        return decision
    }

    package func perform(_ action: CephPlanner.Action, _ seen: ObservedCephState, _ work: StepContext) async throws {
        try await CephExecutor(goal, work).perform(action)
    }
}

/// Runs the commands on the Ceph monitors and hosts for ``CephStep``.
struct CephExecutor: Sendable {
    let goal: CephGoal
    let work: StepContext
    var hosts: any HostAccess { work.hosts }

    init(_ goal: CephGoal, _ work: StepContext) {
        self.goal = goal
        self.work = work
    }

    init(_ goal: CephGoal, _ hosts: any HostAccess) { self.init(goal, StepContext(hosts: hosts)) }

    /// Reads each host's Ceph state and the cluster's state. Any monitor in the quorum can report the latter.
    func see() async -> ObservedCephState {
        let goal = goal
        let speaker = monitorHosts.first
        let hosts = hosts
        let looks = await hosts.each { name in
            let disks = goal.member(name)?.disks ?? []
            let questions = name == speaker ? CephCluster.questions : []
            return try await CephObservation(disks: disks, asking: questions, on: name, of: hosts)
        }.byHost
        let read = looks.mapValues(\.host)
        var cluster = speaker.flatMap { looks[$0]?.answers }.flatMap { CephCluster($0) }
        for name in monitorHosts.dropFirst() where cluster == nil && !(read[name]?.monitors.isEmpty ?? true) {
            cluster = await hosts.askCeph(CephCluster.questions, on: [name]).flatMap { CephCluster($0) }
        }
        var seen = ObservedCephState(hosts: read, cluster: cluster)
        let leaving = CephPlanner(goal: goal).leaving(seen)
        if !leaving.isEmpty, let usage = await usage(of: leaving) {
            for id in leaving { seen.cluster?.osds[id]?.used = usage.loads[id]?.bytes }
        }
        return seen
    }
}

/// Queries and commands for the Ceph monitors.
extension CephExecutor {
    /// The reachable monitor hosts, in the order of the estate file. Only they can send admin commands.
    private var monitorHosts: [String] { hosts.reachable.filter { goal.member($0)?.isMonitor ?? false } }

    func cluster() async -> CephCluster? {
        await hosts.askCeph(CephCluster.questions, on: monitorHosts).flatMap { CephCluster($0) }
    }

    /// Returns the usage of the OSDs, or nil if no Ceph manager responds.
    func usage(of osds: [Int]) async -> CephUsage? {
        await hosts.askCeph(CephUsage.questions(of: osds), on: monitorHosts).flatMap { CephUsage($0, of: osds) }
    }

    /// Sends commands to the Ceph monitors.
    ///
    /// - Throws: a ``Failure`` with Ceph's message if it rejects a command.
    @discardableResult
    func submit(_ requests: [CephRequest]) async throws -> [CephResponse] {
        try await hosts.submitToCeph(requests, on: monitorHosts)
    }

    /// Waits until the named monitors are in the quorum, and throws after 60 s.
    func waitForQuorum(of names: Set<String>) async throws {
        try await work.time.poll(within: .seconds(60), every: .milliseconds(200)) {
            await cluster().map { names.isSubset(of: $0.quorum) } ?? false ? .done(()) : .waiting(nil)
        } late: { _ in
            throw Failure(
                .timeout,
                "the Ceph monitors on \(names.sorted().joined(separator: ", ")) did not reach a quorum within 60 s",
                next: "read `journalctl -u 'ceph-mon@*'` there, then run `trivet apply` again"
            )
        }
    }
}

/// Sends queries and commands to Ceph through any monitor host, for callers that have no ``CephGoal``.
package enum CephMonitors {
    /// Returns the cluster's state, or nil if there is no quorum or no Ceph cluster.
    package static func cluster(through hosts: any HostAccess) async -> CephCluster? {
        await hosts.askCeph(CephCluster.questions, on: hosts.reachable).flatMap { CephCluster($0) }
    }

    package static func submit(_ requests: [CephRequest], through hosts: any HostAccess) async throws {
        _ = try await hosts.submitToCeph(requests, on: hosts.reachable)
    }
}

extension HostAccess {
    /// Returns the answers from the first of the hosts that can reach the monitors.
    fileprivate func askCeph(_ requests: [CephRequest], on names: [String], seconds: Int = 5) async -> [CephResponse]? {
        let command = CephMonitorClient.command(requests, timeoutSeconds: seconds)
        for name in names {
            guard let result = try? await run(command, on: name) else { continue }
            if let answers = CephMonitorClient.answers(result) { return answers }
        }
        return nil
    }

    fileprivate func submitToCeph(_ requests: [CephRequest], on names: [String]) async throws -> [CephResponse] {
        guard let answers = await askCeph(requests, on: names, seconds: 10) else {
            throw Failure(.unreachable, "no Ceph monitor responds", next: "see `trivet storage`")
        }
        for (request, answer) in zip(requests, answers) where !answer.succeeded {
            throw Failure(
                .refused,
                "Ceph refuses `\(request.prefix)`",
                words: answer.words,
                next: "see `trivet storage`, then run the same command again"
            )
        }
        return answers
    }
}
