import DataStores
import Estate
import FoundationEssentials
import Hosts
import Planning
import Platform
import Synchronization
import Systems

/// Takes an estate through its growth, from the stage that its record names. See docs/internals/growth.md.
struct GrowthRunner: Workflow {
    private let work: GrowthWork
    private let timeout: Int

    /// - Parameter timeout: the seconds that a stack gets to become healthy.
    init(_ growth: Growth, in context: OperationContext, timeout: Int) {
        work = GrowthWork(growth, in: context, timeout: .seconds(timeout))
        self.timeout = timeout
    }

    var context: OperationContext { work.context }
    private var growth: Growth { work.growth }

    func run() async throws {
        if work.record.stage != .start {
            do { try await prepareAndSwitch() } catch {
                if (error as? Failure)?.kind != .locked { try? await resumeServing() }
                throw error
            }
        }
        let down: [String] = try await work.locked { hosts in
            guard growth.movesVolumes else { return [] }
            try await CephSwitchStep.start(work, on: hosts)
            return try await GrowthOutage(work: work, hosts: hosts).end()
        }
        if !growth.movesVolumes { try await work.locked(work.removeRecord) }
        let outcome = await Result.of { try await complete() }
        // Ordinary commands can repair whatever has failed since the switch.
        if growth.movesVolumes, !work.isStopping { try await work.locked(work.removeRecord) }
        try outcome.get()
        try await check(down)
        say(
            growth.movesVolumes
                ? "The estate has grown to \(growth.goal.estate.hosts.count) hosts." : "The plan is applied."
        )
    }

    /// Starts the services again, if a switch has failed or was interrupted. It needs no new host.
    func resumeServing() async throws {
        guard work.record.stage != .address else { return }
        try await connections.withAll(growth.goal.estate.hosts) { sessions in
            let hosts: any HostAccess = sessions.without(Set(growth.newHosts))
            try await lock(sessions, for: GrowthWork.command)
            try await work.check(hosts, needing: work.record.formerHosts)
            try await CephSwitchStep.returnToLocalVolumes(work, on: hosts)
            let services = try await GrowthServices(work, hosts: hosts)
            let wereHeld: Bool = try await !services.held().isEmpty
            let isOnCeph: Bool = work.record.stage == .start
            if isOnCeph, wereHeld { try await services.openNewHosts() }
            try await services.start()
            // Sites that wait for MariaDB stay closed until it has started.
            if !wereHeld, !isOnCeph, (try? await isRestartingDatabase()) == true { return }
            try await GrowthOutage(work: work, hosts: hosts).end(after: "the growth")
            let names: String = work.record.formerHosts.joined(separator: " and ")
            say("The applications run on \(isOnCeph ? "Ceph" : names), with all their data.")
        }
    }

    private func prepareAndSwitch() async throws {
        try await work.locked { hosts in
            try await work.change(on: hosts) { _ in }
            // An interrupted switch may have left a new host with Ceph mounted.
            try await work.run(.restore, on: hosts)
        }
        try await work.apply(growth.takeovers)
        if work.record.stage == .address { try await moveAddress() }
        guard growth.movesVolumes else { return }
        let subject: String = growth.newHosts.isEmpty ? "Ceph" : growth.newHosts.joined(separator: " and ")
        say("setting up \(subject), while the applications run")
        if try await work.locked(isStandalone) {
            try await work.apply(growth.cluster(keepsStandalone: true))
            try await work.apply(growth.packages)
        }
        try await formCluster()
        let (files, hold) = try await work.locked { hosts in
            let services = try await GrowthServices(work, hosts: hosts)
            let copier = GrowthCopier(work: work, hosts: hosts)
            try await services.pin(lacking: copier.pull(services.all()))
            let files = try await copier.copyAhead()
            return (files, try await services.hold(for: files.owners.keys.sorted()))
        }
        let plan = SwapPlan(
            subject: growth.goal.estate.name,
            command: GrowthWork.command,
            refusal: "the volumes stay on their hosts",
            steps: [CephSwitchStep(work: work, measured: files)],
            hold: hold,
            outcome: "the volumes are on Ceph",
            event: "volumes moved to Ceph"
        )
        try await plan.run(in: context)
    }

    private func moveAddress() async throws {
        guard let host = growth.formerHosts.first else { return }
        say("moving \(host.name) to the address \(host.address)")
        if let network = growth.network { try await work.apply(network) }
        try await work.locked(for: growth.address) { hosts in
            let survey = try await work.survey(growth.address, on: hosts)
            let outage = GrowthOutage(work: work, hosts: hosts)
            // An interrupted attempt may have left the agent stopped.
            do { try await outage.begin() } catch  where growth.record.revision > 0 {}
            _ = try await hosts.runJob(SwarmAddressChange.prepare(host.address), on: host.name)
            try await work.execute(survey, on: hosts, isInterruptible: false)
            _ = try await hosts.runJob(SwarmAddressChange.complete(host.address), on: host.name, timeout: 180)
            try await outage.end(after: "the restart of Docker")
            if growth.movesVolumes { try await work.change(on: hosts) { $0.stage = .preparation } }
        }
    }

    /// Whether MariaDB is a single server, and no host has been told otherwise.
    @Sendable private func isStandalone(_ hosts: any HostAccess) async throws -> Bool {
        let file = ReplicatedRecord<DatabaseCluster>(name: "trivet-growth", path: DatabaseNames.config)
        let read = await file.copies(on: hosts)
        guard read.failures.isEmpty else { throw Failures(all: read.failures) }
        return Set(read.byHost.values.compactMap { $0?.engine }) == [.mariadb]
    }

    private func isRestartingDatabase() async throws -> Bool {
        guard !work.record.sites.isEmpty, let database = try await agents.status().database else { return false }
        return !database.members.contains { $0.state?.isPrimary == true && $0.state?.isStandalone != true }
    }

    /// Forms the cluster. MariaDB restarts as its first member, and serves again while the others copy its data.
    private func formCluster() async throws {
        try await work.locked { hosts in
            let survey = try await work.survey(growth.cluster(keepsStandalone: false), on: hosts)
            let restart = ResourceID(kind: "step", name: "bootstrap \(growth.record.formerHosts[0])")
            let outage = GrowthOutage(work: work, hosts: hosts)
            if survey.plan.steps.contains(where: { $0.system == DatabaseSystem.name && $0.resource == restart }) {
                let estate = growth.goal.estate
                let users = growth.goal.stacks.filter { $0.databases(in: estate).contains { $0.kind == .database } }
                try await outage.begin(for: users.map(\.name))
            }
            let down = Mutex<[String]>([])
            try await work.execute(survey, on: hosts) { step in
                guard step.system == DatabaseSystem.name, step.resource == restart, let names = try? await outage.end()
                else { return }
                down.withLock { $0 = names }
            }
            let names: [String] = try await outage.end() + down.withLock { $0 }
            guard names.isEmpty else { throw GrowthOutage.failure(of: names, after: "the restart of MariaDB") }
        }
    }

    /// Applies the rest of the estate, and evens out what Swarm has placed badly.
    private func complete() async throws {
        try await connections.withAll(growth.goal.estate.hosts) { hosts in
            var run = ApplyRun(context: context, intent: growth.completion, sessions: hosts, timeout: timeout)
            run.allowsRemovals = true
            run.isAnnounced = true
            try await run.perform(what: GrowthWork.command)
        }
        guard growth.movesVolumes else { return }
        let rebalancer = Rebalancer(context)
        let plan = try await rebalancer.plan()
        if !plan.moves.isEmpty { try await rebalancer.perform(plan) }
    }

    /// The deployment may have repaired what did not come back at once.
    private func check(_ doubtful: [String]) async throws {
        guard !doubtful.isEmpty else { return }
        let status = try await agents.status(withPages: true)
        let broken: [String] =
            status.routes.filter { $0.works != true }.map(\.host)
            + status.services.filter { $0.running < $0.desired }.map(\.name)
        let down: [String] = doubtful.filter(broken.contains)
        guard down.isEmpty else { throw GrowthOutage.failure(of: down, after: "the move to Ceph") }
    }
}
