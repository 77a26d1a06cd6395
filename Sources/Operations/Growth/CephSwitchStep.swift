import EngineTypes
import Estate
import Planning
import Platform
import Systems

/// Copies the last changes to Ceph, and mounts it in place of the local volumes on all hosts.
struct CephSwitchStep: SwapStep {
    let work: GrowthWork
    /// The files as the earlier passes measured them.
    let measured: EstateFiles

    var preparesUnderLock: Bool { true }

    func check(via access: SwapAccess) async throws { try await work.check(access.sessions) }

    func prepare(via access: SwapAccess) async throws {
        try await GrowthOutage(work: work, hosts: access.hosts).begin()
    }

    func exchange(via access: SwapAccess) async throws -> SwapResult {
        let hosts: any HostAccess = access.sessions
        do {
            try await copyRest(on: hosts)
            try await work.change(on: hosts) { $0.stage = .exchange }
            try await work.run(.setAside, on: hosts)
            try await work.execute(work.survey(work.growth.mounts, on: hosts), on: hosts, isInterruptible: false)
        } catch {
            let hasReturned: Bool = (try? await Self.returnToLocalVolumes(work, on: access.hosts)) != nil
            return hasReturned ? .unchanged(after: error) : .unknown(after: error)
        }
        try await work.change(on: hosts) { $0.stage = .start }
        try await Self.start(work, on: hosts)
        return .changed(nil)
    }

    /// Starts the services on Ceph. It can be repeated.
    static func start(_ work: GrowthWork, on hosts: any HostAccess) async throws {
        let services = try await GrowthServices(work, hosts: hosts)
        try await services.openNewHosts()
        try await services.start()
        try await work.run(.commit, on: hosts)
    }

    private func copyRest(on hosts: any HostAccess) async throws {
        try await GrowthServices(work, hosts: hosts).stopGlobalServices()
        try await work.time.poll(
            within: work.timeout,
            every: .milliseconds(500),
            telling: { work.say("waiting for \($0)") }
        ) {
            () -> PollResult<Void> in
            let users: [String] = try await GrowthSurvey(work.growth, hosts: hosts).users()
            return users.isEmpty ? .done(()) : .waiting("\(users.unique.joined(separator: ", ")) to end")
        } late: {
            throw Failure(
                .timeout,
                "the volumes are still in use: timed out waiting for \($0)",
                next: GrowthWork.command
            )
        }
        work.say("copying the last changes")
        try await GrowthCopier(work: work, hosts: hosts).copyRest(after: measured)
    }

    /// Undoes an exchange. A new host runs no tasks, so it may have failed. The next attempt restores it.
    static func returnToLocalVolumes(_ work: GrowthWork, on all: any HostAccess) async throws {
        guard work.record.stage == .exchange else { return }
        let hosts: any HostAccess = all.without(Set(work.growth.newHosts))
        let started = try await GrowthServices(work, hosts: hosts).held().filter {
            $0.spec.mode?.replicated?.replicas != 0
        }
        if let name = started.first?.spec.name {
            throw Failure(
                .refused,
                "\(name) was started by hand during the switch, and may have written to Ceph",
                next: "save those changes, run `docker service scale \(name)=0` on a host, and then `trivet apply`"
            )
        }
        work.say("returning to the local volumes")
        try await work.run(.restore, on: hosts)
        try await work.execute(Survey.make(work.growth.localMounts, hosts: hosts), on: hosts, isInterruptible: false)
        try await work.change(on: hosts) { $0.stage = .preparation }
    }
}
