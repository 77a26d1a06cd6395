import EngineTypes
package import FoundationEssentials
import Planning
package import Platform
package import Systems

/// What the pages show: the estate as it was a moment ago.
package struct Snapshot: Sendable, Equatable {
    package var status: EstateStatus
    package var containers: [ContainerStatus]
    package var events: [JournalEntry]
    /// Nil where nobody tells of alerts.
    package var alerts: AlertsReport?
    /// Nil where nobody tells of backups.
    package var backups: EstateBackups?
    /// Nil where nobody tells of volumes.
    package var volumes: EstateVolumes?
    /// Nil where nobody keeps numbers.
    package var day: EstateDay?
    /// Somebody was asked for the day, and had none.
    var dayIsMissing = false
    /// Where a browser on this machine opens the routes, by their names; the others by HTTPS.
    package var sites: [String: String] = [:]
    /// Of one core, by container.
    var shares: [String: Double] = [:]
    /// Those of this console.
    var terminals: [Terminals.Terminal] = []
    /// Who looks at it.
    var visitor = Visitor()
    /// When it was heard.
    package var at: Date
    /// Since when nobody tells of the services any more, which are those of then.
    var servicesAt: Date?

    package init(
        status: EstateStatus,
        containers: [ContainerStatus],
        events: [JournalEntry],
        alerts: AlertsReport?,
        backups: EstateBackups? = nil,
        volumes: EstateVolumes? = nil,
        at: Date = Date()
    ) {
        self.status = status
        self.containers = containers
        self.events = events
        self.alerts = alerts
        self.backups = backups
        self.volumes = volumes
        self.at = at
    }

    /// What runs each second, and all else less often: it takes its time. Until its host goes or nobody listens any more.
    ///
    /// - Parameters:
    ///   - ask: an agent, for the text behind a path.
    ///   - whole: the estate as others see it, where one host sees a part alone.
    package static func follow(
        ask: @escaping @Sendable (String) async throws -> String,
        whole: @escaping @Sendable (EstateStatus) async throws -> EstateStatus = { $0 },
        hear: @escaping @Sendable (Snapshot) async -> Bool
    ) async throws {
        try await SnapshotFeed(ask: ask, whole: whole).follow(hear)
    }

    func isLive(_ now: Date) -> Bool { now.timeIntervalSince(at) < 20 }

    /// Without a majority no host knows what runs: then it is what was heard last.
    func completed(by earlier: Snapshot?) -> Snapshot {
        guard status.isPartial, status.services.isEmpty, let earlier, !earlier.status.services.isEmpty else {
            return self
        }
        var whole = self
        whole.status.services = earlier.status.services
        whole.servicesAt = earlier.servicesAt ?? earlier.at
        return whole
    }

    /// As a manager of the Swarm sees them.
    var nodes: [HostStatus.Node] { status.hosts.lazy.compactMap(\.swarm?.nodes).first { !$0.isEmpty } ?? [] }

    /// The page that everybody sees first.
    package var firstPage: String { Frame.render(StatusPage(), self, now: at).text }

    /// Those that run, of a service as Swarm names it.
    func containers(of service: ServiceStatus) -> [ContainerStatus] {
        containers.filter { $0.stack == service.stack && $0.service == service.service && $0.state == .running }
    }
}

/// What containers take of a core, from two looks at the time that they have had.
struct Usage {
    private struct Sample {
        var at: Date
        var times: [String: Int]
    }

    private var last: Sample?
    private var shares: [String: Double] = [:]

    /// The shares of a moment: over less than three seconds they would jump.
    mutating func next(_ containers: [ContainerStatus], at now: Date) -> [String: Double] {
        let seconds = last.map { now.timeIntervalSince($0.at) } ?? 0
        guard last == nil || seconds >= (shares.isEmpty ? 0.9 : 3) else { return shares }
        let times = containers.reduce(into: [:]) { $0[$1.id] = $1.processorTime }
        if let last {
            shares = times.reduce(into: [:]) { shares, time in
                if let before = last.times[time.key] {
                    shares[time.key] = max(0, Double(time.value - before)) / 1e9 / seconds
                }
            }
        }
        last = Sample(at: now, times: times)
        return shares
    }
}
