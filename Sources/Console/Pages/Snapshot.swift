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
        @Sendable func read<Value: Decodable & Sendable>(_ page: String, as type: Value.Type) async throws -> Value {
            try StatusCoding.read(type, from: Data(try await ask("/v1/estate\(page)").utf8))
        }
        // An estate at rest is asked seldom. Agents of older versions refuse at once.
        @Sendable func awaitStir() async throws {
            do { _ = try await ask("/v1/estate/stir") } catch let failure as Failure where failure.isLostAnswer {
                throw failure
            } catch {}
        }
        @Sendable func all(_ status: () async throws -> EstateStatus) async throws -> Snapshot {
            async let events = read("/events?limit=200", as: EstateEvents.self).events
            async let alerts = try? read("/alerts", as: AlertsReport.self)
            async let backups = try? read("/backups", as: EstateBackups.self)
            async let volumes = try? read("/volumes", as: EstateVolumes.self)
            return Snapshot(
                status: try await status(),
                containers: [],
                events: try await events,
                alerts: await alerts,
                backups: await backups,
                volumes: await volumes
            )
        }
        let rest = Shared(try await all { try await read("?followed=true", as: EstateStatus.self) })
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask {
                for round in 0... {
                    // Of many numbers: the first page does not wait for it.
                    if round % 24 == 0 || (rest.value.day == nil && round % 3 == 0) {
                        let day = try? await read("/day", as: EstateDay.self)
                        rest.change { rest in
                            rest.day = day ?? rest.day
                            rest.dayIsMissing = rest.day == nil
                        }
                    }
                    try await Task.sleep(for: .seconds(5))
                    for _ in 0..<2 { try await awaitStir() }
                    // What is slow once is asked again; the other task sees whether the host is there.
                    guard let next = try? await all({ rest.value.status }) else { continue }
                    rest.change { rest in
                        let (day, isMissing) = (rest.day, rest.dayIsMissing)
                        rest = next
                        (rest.day, rest.dayIsMissing) = (day, isMissing)
                    }
                }
            }
            group.addTask {
                var usage = Usage()
                var isHeard = true
                while isHeard {
                    async let containers = read("/containers", as: EstateContainers.self).containers
                    let status = try await whole(try await read("?followed=true", as: EstateStatus.self))
                    var snapshot = rest.value
                    snapshot.status = status
                    snapshot.containers = try await containers
                    snapshot.at = Date()
                    snapshot.shares = usage.next(snapshot.containers, at: snapshot.at)
                    isHeard = await hear(snapshot)
                    try await Task.sleep(for: .milliseconds(500))
                    // Shares of the processor need two looks.
                    if isHeard, !snapshot.shares.isEmpty || snapshot.containers.isEmpty { try await awaitStir() }
                }
            }
            defer { group.cancelAll() }
            try await group.next()
        }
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
    private var last: (at: Date, times: [String: Int])?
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
        last = (now, times)
        return shares
    }
}
