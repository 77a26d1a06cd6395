import Engines
package import Planning
package import Systems

/// Changes services through a Swarm manager, and waits until their tasks reach the desired state.
package struct ServiceChanger: Sendable {
    private let hosts: any HostAccess
    private let manager: SwarmManager
    private let nodes: [SwarmNode]
    private let time: Stopwatch
    private let report: Reporter

    package static func find(
        among hosts: any HostAccess,
        time: Stopwatch = Stopwatch(),
        report: @escaping Reporter
    ) async throws -> ServiceChanger {
        let seen = await SwarmState.read(hosts)
        guard let manager = SwarmState.manager(among: hosts, seen: seen) else {
            throw Failure(.unreachable, "no Swarm manager with a quorum can be reached", next: "trivet status")
        }
        return ServiceChanger(
            hosts: hosts,
            manager: SwarmManager(manager, of: hosts),
            nodes: seen[manager]?.member?.nodes ?? seen.values.lazy.compactMap { $0.member?.nodes }.first ?? [],
            time: time,
            report: report
        )
    }

    package func service(_ name: String) async throws -> ServiceChange.Service {
        let all = try await manager.services()
        guard
            let service = all.first(where: { $0.spec.name == name || $0.id.hasPrefix(name) && name.count >= 12 }).map(
                ServiceChange.Service.init
            )
        else {
            let known = all.map(\.spec.name).sorted()
            throw Failure.unknown(
                "there is no service",
                [name],
                among: known,
                listing: "list the services with `trivet status`"
            )
        }
        return service
    }

    /// Changes a service and waits for its tasks. The waiting happens here and not on a host, so that no host stays
    /// locked if this command is interrupted.
    ///
    /// - Returns: the service as it was before.
    @discardableResult
    package func perform(
        _ change: ServiceChange,
        on name: String,
        within timeout: Duration = .seconds(300),
        stopping: @Sendable () -> Bool = { false }
    ) async throws -> ServiceChange.Service {
        let service = try await service(name)
        guard try change.command(for: service, among: nodes) != nil else { return service }
        if case .move(let host) = change,
            let group = VolumeGroup.containing(service.name, among: try await manager.services())
        {
            try await move(group, to: host, within: timeout, stopping: stopping)
            return service
        }
        let rollOut = RollOut(change, of: service.name)
        let follower = await RollOutFollower.begin(rollOut, on: manager.host, of: hosts, time: time)
        guard !stopping() else { throw Failure(.interrupted, "\(service.name) was not changed") }
        try await begin(change, on: service)
        let failure = await follower.follow(timeout: timeout, stopping: stopping, report: report)
        // If this cleanup request fails, the host cleans up by itself.
        if let end = change.end(for: service, among: nodes) { _ = try? await manager.change(end) }
        if let failure { throw failure }
        return service
    }

    /// Changes a service without waiting for its tasks.
    func begin(_ change: ServiceChange, on service: ServiceChange.Service) async throws {
        guard let command = try change.command(for: service, among: nodes) else { return }
        let result = try await send(command, change, on: service.name)
        guard !result.succeeded else { return }
        throw Failure(
            .refused,
            "\(service.name) was not changed",
            host: manager.host,
            words: Failure.tail(result.errors.isEmpty ? result.output : result.errors),
            next: "trivet status"
        )
    }

    private func move(_ group: VolumeGroup, to host: String, within timeout: Duration, stopping: @Sendable () -> Bool)
        async throws
    {
        let move = try GroupMove(group, to: host, in: try await manager.snapshot())
        await report("all tasks of \(group.title) move together, because they share a volume")
        if let command = move.command { try await manager.move(by: command, next: "trivet status") }
        var starts = SlowStarts()
        try await time.poll(within: timeout, every: .milliseconds(700), telling: { await report("waiting for \($0)") })
        {
            () -> PollResult<Void> in
            guard let remainder = try move.remainder(in: try await manager.snapshot()) else { return .done(()) }
            guard !stopping() else { throw move.unfinished(.interrupted, waitingFor: remainder) }
            let isStarting = await starts.areUnderWay(on: hosts, now: time.now())
            return .waiting(remainder, isMoving: isStarting)
        } late: {
            throw move.unfinished(.timeout, waitingFor: $0)
        }
    }

    /// Sends the change. It retries once if the response was lost and the change has not taken effect.
    private func send(_ command: Command, _ change: ServiceChange, on name: String) async throws -> CommandResult {
        do { return try await manager.change(command) } catch let failure as Failure where failure.isLostResponse {
            // Do not retry a move, because the host reverts it when the connection is lost.
            if case .move = change { throw failure }
            await SwarmState.awaitManager(hosts, within: .seconds(60), time: time)
            guard let again = try change.command(for: try await service(name)) else { return CommandResult(status: 0) }
            return try await manager.change(again)
        }
    }

    var fileMover: FileMover { FileMover(hosts: hosts, manager: manager, time: time, report: report) }

    func services() async throws -> [Docker.Service] { try await manager.services() }
    func snapshot() async throws -> SwarmSnapshot { try await manager.snapshot() }
    func move(by command: Command, next: String) async throws { try await manager.move(by: command, next: next) }
}
