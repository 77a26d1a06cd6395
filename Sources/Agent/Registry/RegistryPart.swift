import AgentAPI
import Estate
import FoundationEssentials
import Hosts
import Hummingbird
import Logging
import Planning
import ServiceLifecycle
import Systems
import Timeouts

/// Removes images from the estate's registry, regularly and when the operator asks.
struct RegistryPart: AgentPart, CancellableService {
    private static let interval = Duration.seconds(6 * 3600)
    private static let retryInterval = Duration.seconds(3600)

    let system = RegistrySystem.name
    private let context: AgentContext
    private let probe: RegistryProbe
    private let lock = KeyedLock()
    private let isCleaning = ObservableValue<Bool>(false)

    init(_ context: AgentContext, volumes: VolumeFiles) {
        self.context = context
        probe = RegistryProbe(context: context, volumes: volumes)
    }

    var services: [any Service] { context.settings.registry == nil ? [] : [self] }

    func addRoutes(to router: Router<BasicRequestContext>) {
        router.serve(RegistryAPI.uses) { _ in try await probe.localUses() }
        router.serve(RegistryAPI.activity) { _ in try await activity() }
        router.serve(RegistryAPI.remove) { call in
            let request = try await call.body()
            do {
                return ImageRemovalOutcome.done(try await perform(request))
            } catch {
                return ImageRemovalOutcome.failed(Planning.Failure.of(error, while: "removing images"))
            }
        }
    }

    func work() async {
        var pause = Self.retryInterval
        while (try? await TaskClock.sleep(for: pause)) != nil {
            let result = await context.logger.attempt("cleaning up the registry") { try await cleanIfInCharge() }
            pause = result == true ? Self.interval : Self.retryInterval
        }
    }

    /// Returns false if the cleanup is another host's job. With CephFS, it is the Swarm leader's.
    private func cleanIfInCharge() async throws -> Bool {
        guard HostFile.exists(RegistryCleanup.settingsPath) else { return false }
        let isLeader = await context.leader.isLeader()
        let isShared = try probe.isShared()
        guard isLeader || !isShared else { return false }
        _ = try await perform(ImageRemoval())
        return true
    }

    private func activity() async throws -> [String] {
        guard !isCleaning.value else { return ["another cleanup of the registry is running"] }
        return try await probe.localActivity()
    }

    private func perform(_ request: ImageRemoval) async throws -> RemovedImages {
        let cleanup = RegistryCleanup(
            server: try probe.server(),
            root: RegistryCleanup.directory(isShared: try probe.isShared()),
            host: RegistryProbe(context: context, volumes: probe.volumes, holdsEstateLock: request.who != nil)
        )
        let removed = try await lock.take("cleanup") { () async throws -> RemovedImages in
            // The flag is set before the peers are asked for theirs, so two hosts never clean up at once.
            isCleaning.put(!request.isDryRun)
            defer { isCleaning.put(false) }
            return try await cleanup.perform(request, now: TaskClock.unixTime)
        }
        guard !removed.isDryRun, !removed.isEmpty else { return removed }
        await context.journal.note(
            who: request.who ?? "agent",
            what: "registry pruned",
            subject: request.tags.joined(separator: ", "),
            detail: removed.summary
        )
        return removed
    }
}
