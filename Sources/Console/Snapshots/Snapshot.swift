import EngineTypes
package import FoundationEssentials
import Planning
package import Platform
package import Systems

/// The latest known state of the estate, from which all pages are rendered.
package struct Snapshot: Sendable, Equatable {
    package var status: EstateStatus
    package var containers: [ContainerStatus]
    package var events: [JournalEntry]
    /// The alerts, or nil if no agent reported them.
    package var alerts: AlertsReport?
    /// The backup status, or nil if no agent reported it.
    package var backups: EstateBackups?
    /// The volumes, or nil if no agent reported them.
    package var volumes: EstateVolumes?
    /// The metrics of the last 24 hours, or nil if there are none.
    package var day: DailyMetrics?
    /// Whether the metrics were requested and turned out to be unavailable.
    var dayIsMissing = false
    /// The URL at which a local browser opens each route, by host name. Other routes use `https://NAME/`.
    package var sites: [String: String] = [:]
    /// The CPU usage as a fraction of one core, by container ID.
    var shares: [String: Double] = [:]
    /// The terminals that are open in this console.
    var terminals: [Terminals.Terminal] = []
    /// The reports that the page being rendered has asked for.
    var details = ConsoleDetails()
    /// The user for whom the page is rendered.
    var visitor = Visitor()
    /// When the status was received.
    package var at: Date
    /// The hosts whose containers could not be listed.
    var unlistedHosts: Set<String> = []
    /// When the list of services was last current. It is set only if the list comes from an earlier snapshot.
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

    /// Streams snapshots until the host is lost or the callback returns false. Slow reports refresh less often than the
    /// status and the containers.
    ///
    /// - Parameters:
    ///   - ask: sends a GET request for a path to an agent, and returns the response body.
    ///   - whole: fetches a more complete status if the host sees only part of the estate.
    package static func follow(
        ask: @escaping @Sendable (String) async throws -> String,
        whole: @escaping @Sendable (EstateStatus) async throws -> EstateStatus = { $0 },
        hear: @escaping @Sendable (Snapshot) async -> Bool
    ) async throws {
        try await SnapshotFeed(ask: ask, whole: whole).follow(hear)
    }

    func isLive(_ now: Date) -> Bool { now.timeIntervalSince(at) < 20 }

    /// The hosts of which the snapshot does not know what they run.
    var silentHosts: [String] { status.hosts.filter { !$0.answered || unlistedHosts.contains($0.name) }.map(\.name) }

    /// Returns how many of a service's tasks only Swarm vouches for. It notices a lost host later than Trivet does.
    func unconfirmedTasks(of service: ServiceStatus) -> Int {
        guard !silentHosts.isEmpty || servicesAt != nil else { return 0 }
        return max(0, min(service.running, service.desired) - containers(of: service).count)
    }

    /// Fills in the services from an earlier snapshot if the Swarm cannot list them for lack of quorum.
    func completed(by earlier: Snapshot?) -> Snapshot {
        guard status.isPartial, status.services.isEmpty, let earlier, !earlier.status.services.isEmpty else {
            return self
        }
        var whole = self
        whole.status.services = earlier.status.services
        whole.servicesAt = earlier.servicesAt ?? earlier.at
        return whole
    }

    /// The Swarm's nodes, as reported by a manager.
    var nodes: [HostStatus.Node] { status.hosts.lazy.compactMap(\.swarm?.nodes).first { !$0.isEmpty } ?? [] }

    var stackSources: StackSources {
        var sources = StackSources(status: status, containers: containers)
        sources.shares = shares
        sources.volumes = volumes
        sources.backups = backups
        sources.details = details
        return sources
    }

    func update(of service: String) -> UpdateStatus? { details.updates?.first { $0.services.contains(service) } }

    /// Returns the running containers of a service.
    func containers(of service: ServiceStatus) -> [ContainerStatus] {
        containers.filter { $0.stack == service.stack && $0.service == service.service && $0.state == .running }
    }
}
