import AgentAPI
import DataStores
import EngineTypes
import Engines
import Estate
import FoundationEssentials
import Logging
import Planning
import Platform
import Systems
import Timeouts

/// Begins a release, whoever asks for it. It records how the stack does, its services and the state of its data.
struct ReleaseOpener: Sendable {
    struct Begun: Sendable {
        var release: Release
        var history: ReleaseHistory
        /// The serving tasks of each service whose first new replica can be checked alone.
        var holdable: [String: [String]]
    }

    let updates: UpdateStarter
    let store: ReleaseStore

    var context: AgentContext { updates.context }

    /// - Parameter isMeasured: whether the release has the baseline and restore point of an earlier attempt.
    func begin(_ wanted: Release, isMeasured: Bool = false) async throws -> Begun {
        let stack = wanted.stack
        let services = try await context.docker.services(of: stack)
        let tasks = try await context.docker.tasks(of: services)
        var release = wanted
        if !isMeasured { try await measure(&release, services, tasks) }
        let specs = try await specs(before: release, services)
        let (measured, before) = (release, try specs.services())
        let history = try await store.change(stack) { history in
            let unfinished: Release? = services.isEmpty ? nil : history.unfinished(before: measured)
            guard measured.image == nil || history.latest?.isUnderWay != true else { throw Self.busy(stack) }
            history.begin(measured, over: before + services.filter(\.isJob))
            guard let begun = history.latest, begun.previous != nil else { return }
            var kept = specs
            if let unfinished { kept = (try? await store.vault.specs(replacedBy: unfinished)) ?? specs }
            history.edit { ($0.keptImages, $0.keptAttachments) = (kept.images, kept.secrets + kept.configs) }
            try await store.vault.save(kept, for: begun)
        }
        guard let begun = history.latest else { throw Self.busy(stack) }
        await announce(stack)
        return Begun(release: begun, history: history, holdable: await holdable(services, tasks, in: begun))
    }

    /// Tells the leader's agent that a stack's history has changed.
    func announce(_ stack: String) async {
        guard await !context.leader.isLeader() else { return updates.store.begun.raise() }
        let leader: String? = await context.table.lastReading()?.nodes.first(where: \.leader)?.address
        let others: [String] = context.peers.all.map(\.address).filter { leader != nil && $0 != leader }
        await context.peers.without(Set(others)).tell(ReleasesAPI.changed, stack)
    }

    /// Returns the services that can run a new replica beside the old ones, and whose pages can be requested from it.
    func holdable(_ services: [Docker.Service], _ tasks: [Docker.Task], in release: Release) async
        -> [String: [String]]
    {
        let rules = await context.table.current()?.rules ?? EdgeRules()
        let scope = ProbeScope(own: services.flatMap(\.routeHosts))
        let checked: [String] = release.baseline.pages.compactMap(scope.route)
        var held: [String: [String]] = [:]
        for service in services where !service.isJob && service.routeHosts.contains(where: checked.contains) {
            let serving: [String] = tasks.filter { $0.service == service.id && $0.isServing }.map(\.id)
            let isPlain: Bool = service.routeHosts.allSatisfy { rules.options(of: $0).isPlainHTTP }
            // The tasks of an unfinished release have not proven anything.
            let isSettled: Bool = release.before[service.spec.name] != nil
            if serving.count > 1, isPlain, isSettled { held[service.spec.name] = serving.sorted() }
        }
        return held
    }

    private func measure(_ release: inout Release, _ services: [Docker.Service], _ tasks: [Docker.Task]) async throws {
        release.known = tasks.map(\.id)
        let settings: StackUpdates? = updates.store.stacks.first { $0.stack == release.stack }
        if release.image == nil, let trial = settings?.rule.trial { release.trial = trial }
        guard !services.isEmpty else { return }
        let probe = PageProbe(of: release.stack, updates)
        async let point = restorePoint(of: release.stack, settings, services)
        var baseline = try await probe.baseline(of: services, tasks: tasks)
        // The rollback of an update must also bring back the pages that the update has broken.
        let measured: [String] = baseline.pages.map(\.address)
        baseline.pages += release.baseline.pages.filter { !measured.contains($0.address) }
        if release.baseline.errors > 0 { baseline.errors = release.baseline.errors }
        release.baseline = baseline
        release.restorePoint = try await point
    }

    /// Returns the services that the release replaces. An update that is taken up again has changed them already.
    private func specs(before release: Release, _ services: [Docker.Service]) async throws -> ReleaseSpecs {
        guard !services.isEmpty else { return ReleaseSpecs([]) }
        var specs = try await context.docker.specs(of: release.stack)
        for (index, spec) in specs.enumerated() {
            guard let service = services.first(where: { $0.spec.name == spec.serviceName }) else { continue }
            specs[index] = release.image?.undone(in: spec, of: service) ?? spec
        }
        return ReleaseSpecs(specs)
    }

    /// Creates a restore point for the whole stack, because an application also changes the data of its database
    /// container.
    private func restorePoint(of stack: String, _ settings: StackUpdates?, _ services: [Docker.Service]) async throws
        -> RestorePoint?
    {
        guard let settings else {
            throw Planning.Failure(.refused, "this host has no settings for \(stack)", next: "trivet apply")
        }
        guard !settings.items.isEmpty || services.contains(where: { !$0.written.isEmpty }) else { return nil }
        do { return try await capture(settings, services) } catch {
            // Another stack may have made a snapshot of a shared volume in the same second.
            try await TaskClock.sleep(for: .seconds(1))
            return try await capture(settings, services)
        }
    }

    private func capture(_ settings: StackUpdates, _ services: [Docker.Service]) async throws -> RestorePoint? {
        let time = Date(timeIntervalSince1970: TaskClock.date.timeIntervalSince1970.rounded(.up))
        var point = RestorePoint(time: time)
        // Capture databases last. Their restore point must wait for the next whole second, so volume snapshots use that
        // time.
        for store in AllStores.replaceable.reversed() {
            try await store.capture(settings, services: services, in: &point, on: updates.storeHost)
        }
        point.noteOmissions(of: services)
        return point.items.isEmpty && point.omitted == nil ? nil : point
    }

    private static func busy(_ stack: String) -> Planning.Failure {
        Planning.Failure(.locked, "another release of \(stack) has begun")
    }
}

extension RouteOptions {
    /// Whether the route's tasks speak HTTP/1.1 without TLS, so that the agent can ask one of them directly.
    var isPlainHTTP: Bool { scheme != .https && scheme != .h2c }
}
