import AgentAPI
import EngineTypes
import Engines
import Estate
import FoundationEssentials
import Hosts
import Hummingbird
import Planning
import ServiceLifecycle
import Systems
import Timeouts

/// The part of the agent that checks every change of a stack, and rolls it back. See docs/internals/releases.md.
struct ReleasesPart: AgentPart {
    let system = SystemName("releases")
    let peerPostPaths: Set<String> = [ReleasesAPI.changed.path, ReleasesAPI.rollBackFiles.path]
    let frontPages: FrontPages
    private let controller: ReleaseController

    var opener: ReleaseOpener { controller.opener }
    private var store: ReleaseStore { opener.store }
    private var context: AgentContext { opener.context }

    init(updates: UpdateController) {
        let context = updates.starter.context
        let vault = ReleaseVault(docker: context.docker, keyPath: context.paths.releaseKey)
        frontPages = FrontPages(context: context) { updates.starter.store.stacks }
        controller = ReleaseController(
            opener: ReleaseOpener(updates: updates.starter, store: ReleaseStore(vault: vault)),
            restorer: ReleaseRestorer(updates: updates.starter, vault: vault),
            updates: updates
        )
    }

    var services: [any Service] { [controller, frontPages] }

    func metrics(_ page: inout MetricsPage) async { await frontPages.metrics(&page) }

    func addRoutes(to router: Router<BasicRequestContext>) {
        RouteErrors(peers: context.peers).add(to: router)
        router.serve(ReleasesAPI.announce) { try await begin($0.body()) }
        router.accept(ReleasesAPI.report) { try await take($0.body()) }
        router.serve(ReleasesAPI.rollBack) { call in
            try await RollbackStarter(opener: opener, restorer: controller.restorer).start(call.body())
        }
        router.serve(ReleasesAPI.history) { try await store.read(Self.stack($0.query("stack"))) }
        router.serve(ReleasesAPI.progress) { call in
            try await progress(isLocal: call.query("local") == "true", isFresh: call.query("fresh") == "true")
        }
        router.serve(ReleasesAPI.failingPages) { call in
            let probe = PageProbe(of: try Self.stack(call.query("stack")), opener.updates)
            return try await probe.failures().failing.values.sorted()
        }
        router.accept(ReleasesAPI.changed) { call in
            _ = try await store.read(Self.stack(call.body()))
            opener.updates.store.begun.raise()
        }
        router.serve(ReleasesAPI.isLocked) { _ in ApplyLock.holder != nil }
        router.serve(ReleasesAPI.rollBackFiles) { try await ReleaseRestorer.run($0.body()) }
    }

    /// Names each stack that does not simply run what was last deployed. A rollback is news for a day.
    func health() async -> SystemHealth? {
        guard await store.isComplete else { return nil }
        let recent: [ReleaseSummary] = await store.progress.map(\.release).filter { release in
            release.isLive && release.result == .failed || TaskClock.date.timeIntervalSince(release.time) < 86_400
        }
        let notes: [String] = recent.compactMap(\.notice)
        return notes.isEmpty ? nil : SystemHealth(notes: notes)
    }

    private static func stack(_ name: String?) throws -> String {
        if let name, Names.isStack(name) { return name }
        throw AgentResponses.Refusal(.badRequest, "the request does not name a stack")
    }

    private func begin(_ announcement: ReleaseAnnouncement) async throws -> ReleaseTerms {
        let stack: String = try Self.stack(announcement.stack)
        var release = Release(of: stack, by: announcement.origin, at: TaskClock.date)
        release.phase = .deploying
        release.deployment = announcement.deployment
        release.barrier = announcement.barrier
        release.secrets = announcement.secrets
        let begun = try await opener.begin(release)
        if let images = announcement.riskyImages {
            let updates = opener.updates.store
            let units: [UpdateUnit] = try await updates.units() + updates.fixedUnits()
            try await updates.change {
                $0.note(images, in: stack, point: begun.release.restorePoint, units: units, now: TaskClock.date)
            }
        }
        let kept: [String] = begun.history.keptAttachments
        return ReleaseTerms(number: begun.release.number, heldServices: begun.holdable, keptAttachments: kept)
    }

    private func take(_ report: DeploymentReport) async throws {
        let stack: String = try Self.stack(report.stack)
        let services = report.failure == nil ? [] : try await context.docker.services(of: stack)
        try await store.change(stack) { history in
            guard let release = history.latest, release.number == report.number, release.phase == .deploying else {
                return
            }
            let verdict = report.failure.map { ReleaseTrial.Verdict.failed(Release.Fault($0)) }
            history.record(verdict ?? .deployed(isComplete: true), on: release, services: services)
        }
        await opener.announce(stack)
    }

    private func progress(isLocal: Bool, isFresh: Bool) async throws -> [ReleaseProgress] {
        guard await context.leader.isLeader() else {
            let route = ReleasesAPI.progress.query("local", true).query("fresh", isFresh)
            if !isLocal, let found = await context.peers.first(route) { return found }
            throw AgentResponses.Refusal(.serviceUnavailable, "the Swarm has no leader at the moment")
        }
        if await !store.isComplete || isFresh {
            try await store.refresh()
            opener.updates.store.begun.raise()
        }
        return await store.progress
    }
}
