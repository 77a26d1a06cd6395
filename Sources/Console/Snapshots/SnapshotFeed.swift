import AgentAPI
import FoundationEssentials
import Planning
import Platform
import Systems

/// Keeps a ``Snapshot`` current. It reads the status and the containers after every change, and the slower reports less
/// often.
struct SnapshotFeed: Sendable {
    /// Returns an agent's response to a GET request.
    let ask: @Sendable (_ target: String) async throws -> String
    /// Completes the status of a host that sees only a part of the estate.
    let whole: @Sendable (EstateStatus) async throws -> EstateStatus

    private static let status = StatusAPI.estate.query("followed", true).query("pages", true)

    /// Runs until the host is lost or `hear` returns false.
    func follow(_ hear: @escaping @Sendable (Snapshot) async -> Bool) async throws {
        let reports = Shared(try await readReports { try await read(Self.status) })
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await refresh(reports) }
            group.addTask { try await followStatus(adding: reports, hear) }
            defer { group.cancelAll() }
            try await group.next()
        }
    }

    private func followStatus(adding reports: Shared<Snapshot>, _ hear: (Snapshot) async -> Bool) async throws {
        var usage = ProcessorUsage()
        var shouldContinue = true
        while shouldContinue {
            async let listing = read(SwarmAPI.estateContainers)
            let status = try await whole(try await read(Self.status))
            var snapshot = reports.value
            snapshot.status = status
            snapshot.containers = try await listing.containers
            snapshot.unlistedHosts = Set(try await listing.missing.keys)
            snapshot.at = Date()
            snapshot.shares = usage.next(snapshot.containers, at: snapshot.at)
            shouldContinue = await hear(snapshot)
            try await Task.sleep(for: .milliseconds(500))
            // CPU shares need two readings.
            if shouldContinue, !snapshot.shares.isEmpty || snapshot.containers.isEmpty { try await awaitChange() }
        }
    }

    private func refresh(_ reports: Shared<Snapshot>) async throws {
        for round in 0... {
            // The 24-hour metrics are slow to compute, so the first page does not wait for them.
            if round % 24 == 0 || (reports.value.day == nil && round % 3 == 0) {
                let day = try? await read(MonitoringAPI.day)
                reports.change { snapshot in
                    snapshot.day = day ?? snapshot.day
                    snapshot.dayIsMissing = snapshot.day == nil
                }
            }
            try await Task.sleep(for: .seconds(5))
            for _ in 0..<2 { try await awaitChange() }
            // A failure is retried in the next round. The other task notices a lost host.
            guard let next = try? await readReports(status: { reports.value.status }) else {
                reports.change { ($0.alerts, $0.backups, $0.volumes) = (nil, nil, nil) }
                continue
            }
            reports.change { snapshot in
                let before = snapshot
                snapshot = next
                snapshot.day = before.day
                snapshot.dayIsMissing = before.dayIsMissing
            }
        }
    }

    private func readReports(status: () async throws -> EstateStatus) async throws -> Snapshot {
        async let events = read(JournalAPI.estateEvents.query("limit", 200)).events
        async let alerts = try? read(MonitoringAPI.alerts)
        async let backups = try? read(BackupsAPI.estate)
        async let volumes = try? read(VolumesAPI.estate)
        return Snapshot(
            status: try await status(),
            containers: [],
            events: try await events,
            alerts: await alerts,
            backups: await backups,
            volumes: await volumes
        )
    }

    /// Waits until the agent reports a change. It returns immediately if the agent is too old to support that.
    private func awaitChange() async throws {
        do {
            _ = try await read(StatusAPI.nextChange)
        } catch let failure as Failure where failure.isLostResponse {
            throw failure
        } catch {}
    }

    private func read<Value: Decodable>(_ route: AgentRoute<NoContent, Value>) async throws -> Value {
        try AgentBody.decode(await ask(route.target).utf8)
    }
}
