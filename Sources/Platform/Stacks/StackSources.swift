import EngineTypes
import Estate
import FoundationEssentials
import Planning
package import Systems

/// The reports about the whole estate from which each ``StackSummary`` is derived.
package struct StackSources: Sendable {
    private let status: EstateStatus
    private let containers: [ContainerStatus]
    /// The CPU usage as a fraction of one core, by container ID.
    package var shares: [String: Double] = [:]
    package var volumes: EstateVolumes?
    package var backups: EstateBackups?
    package var details = ConsoleDetails()

    package init(status: EstateStatus, containers: [ContainerStatus]) {
        self.status = status
        self.containers = containers
    }

    /// The names of the deployed stacks, sorted.
    package var names: [String] { Set(status.services.map(\.stack)).filter { !$0.isEmpty }.sorted() }

    /// Returns nil if no service belongs to the stack.
    package func summary(of stack: String) -> StackSummary? {
        let services: [ServiceStatus] = status.services.filter { $0.stack == stack }.sorted { $0.name < $1.name }
        guard !stack.isEmpty, !services.isEmpty else { return nil }
        let own = Set(services.map(\.name))
        let running: [ContainerStatus] = containers.filter { $0.stack == stack && $0.state == .running }
        let routes: [RouteStatus] = status.routes.filter { own.contains($0.service) }
        var summary = StackSummary(
            name: stack,
            problems: Verdict.findProblems(of: services, routes) + unconfirmed(services, running: running),
            usage: usage(of: running),
            serviceUsage: Dictionary(grouping: running, by: \.owner).mapValues { usage(of: $0) },
            services: services,
            routes: routes
        )
        summary.jobs = details.jobs?.filter { own.contains($0.service) }
        summary.spareMemory = status.spareMemory
        if let record = details.stacks?[stack] { add(record, to: &summary) }
        return summary
    }

    private func usage(of running: [ContainerStatus]) -> StackSummary.Usage {
        let sizes: [Int] = running.compactMap(\.memory)
        let parts: [Double] = running.compactMap { shares[$0.id] }
        var total = StackSummary.Usage()
        if !sizes.isEmpty { total.memory = sizes.reduce(0, +) }
        if !parts.isEmpty { total.processor = parts.reduce(0, +) }
        return total
    }

    /// Names the services whose tasks only Swarm vouches for. It notices a lost host later than Trivet does.
    private func unconfirmed(_ services: [ServiceStatus], running: [ContainerStatus]) -> [String] {
        guard status.hosts.contains(where: { !$0.answered }) else { return [] }
        return services.compactMap { (service: ServiceStatus) -> String? in
            let seen: Int = running.count { $0.owner == service.name }
            guard service.running >= service.desired, seen < service.desired else { return nil }
            return "\(service.name) has \(seen) of \(service.desired) replicas on hosts that respond"
        }
    }

    private func add(_ record: StackRecord, to summary: inout StackSummary) {
        let services = Set(summary.services.map(\.name))
        let databases: [StackSummary.Database] = record.databases.map { database($0) }
        let mounted: [VolumeStatus]? = volumes?.volumes.filter { record.has(volume: $0.name, services: services) }
        summary.releases = record.releases
        summary.databases = databases
        summary.volumes = mounted
        guard let mounted else { return }
        for volume in mounted {
            if let problem = volume.problem { summary.problems.append("\(volume.name): \(problem)") }
        }
        let sizes: [Int?] = mounted.map(\.size) + databases.map(\.size)
        let known: [Int] = sizes.compactMap { $0 }
        if known.count == sizes.count { summary.usage.disk = known.reduce(0, +) }
        let data: [BackupItem] = record.databases + mounted.map { BackupItem(.volume, $0.name) }
        summary.backups = backups?.states(of: data.unique) { record.has($0, services: services) }
        let ofBackups: [String] = summary.backupProblems
        summary.problems += ofBackups
    }

    private func database(_ item: BackupItem) -> StackSummary.Database {
        guard item.kind == .postgres else {
            let size: Int? = details.databases?.first { $0.name == item.name }?.bytes
            return StackSummary.Database(name: item.name, engine: "MariaDB", size: size)
        }
        let size: Int? = status.postgres?.report(of: status.postgres?.primary)?.figures?.sizes[item.name]
        return StackSummary.Database(name: item.name, engine: "PostgreSQL", size: size)
    }
}

extension StackRecord {
    fileprivate func has(volume: String, services: Set<String>) -> Bool {
        mounts.contains(volume) || services.contains(ImageVolume.owner(of: volume) ?? "")
    }

    fileprivate func has(_ item: BackupItem, services: Set<String>) -> Bool {
        if item.kind == .volume { return has(volume: item.volume, services: services) }
        if item.kind == .dump { return services.contains(item.service) }
        return databases.contains(item) || mounts.contains { item.holds($0) }
    }
}

extension EstateBackups {
    /// Returns the state of a stack's backups, followed by those of its volumes and databases that no host offers.
    fileprivate func states(of data: [BackupItem], where isOwn: (BackupItem) -> Bool) -> [StackSummary.Backup] {
        let offered: [BackupItem] = settings == nil ? [] : items.filter(isOwn)
        let covered = Set(offered.map(\.withoutHost))
        let others: [BackupItem] = data.filter { !covered.contains($0) }
        // The hosts list new data only every few minutes, and one that does not respond lists nothing.
        return offered.map { state(of: $0, isScheduled: true) }
            + others.map { state(of: $0, isScheduled: settings?.excludes($0) == false) }
    }

    private func state(of item: BackupItem, isScheduled: Bool) -> StackSummary.Backup {
        var backup = StackSummary.Backup(item: item, isScheduled: isScheduled)
        backup.saved = saved(item)
        if let test = proof(of: item) {
            if test.problem == nil { backup.tested = test.began } else { backup.problem = "the restore test failed" }
        }
        if failure(of: item) != nil { backup.problem = "the last backup failed" }
        return backup
    }
}
