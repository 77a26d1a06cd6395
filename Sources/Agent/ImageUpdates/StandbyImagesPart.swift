import Engines
import Estate
import Logging
import Planning
import Platform
import ServiceLifecycle
import Systems
import Timeouts

/// Pulls the images that this host would need in a failover. See docs/internals/failover.md, "Standby images".
struct StandbyImagesPart: AgentPart, CancellableService {
    /// The time between attempts for one image. It is long because registries limit pulls and failed logins.
    private static let retryDelay = Duration.seconds(3600)
    /// Pulls stop this far below the disk usage at which the cleanup starts, because it keeps the services' images.
    private static let diskMargin = 0.15

    let system = SystemName("standby-images")
    let context: AgentContext
    let store: UpdateStore
    let space: SpaceGuard

    var services: [any Service] { context.peers.all.isEmpty ? [] : [self] }

    func work() async {
        var tried: [String: TaskClock.Instant] = [:]
        while (try? await SharedTimer.wait(.seconds(30))) != nil {
            tried = tried.filter { $0.value.duration(to: .now) < Self.retryDelay }
            while !Task.isCancelled, let image = await next(except: Set(tried.keys)) {
                tried[image] = TaskClock.now
                await context.logger.attempt("pulling \(image) ahead of a failover") { try await pull(image) }
            }
        }
    }

    /// Returns the next image to pull, unless a failover or an update needs the network or a disk is short of space.
    private func next(except tried: Set<String>) async -> String? {
        guard await context.table.problem == nil, let reading = await context.table.lastReading() else { return nil }
        guard context.suspects.current.isEmpty, !reading.isUpdating else { return nil }
        let settings = context.settings
        let own = reading.snapshot.nodes.first { $0.isReady && $0.address(settings) == settings.address }
        guard let own else { return nil }
        let wanted = StandbyImages.wanted(on: own, by: reading.snapshot.services)
        guard let image = wanted.first(where: { !tried.contains($0) }) else { return nil }
        let limit: Double = space.rules.tidyAt - Self.diskMargin
        let disks = await space.status().disks
        return disks.allSatisfy { $0.fullness < limit } ? image : nil
    }

    private func pull(_ image: String) async throws {
        guard try await context.docker.config(image: image) == nil else { return }
        let server = ImageReference(image).server
        let login = store.logins[server]
        // Repeating a refused login could lock the account.
        if login != nil, try await store.read().refusedLogins[server] != nil { return }
        let patient = Docker.Client(http: context.http, socket: context.paths.docker, deadline: ImageFetcher.timeout)
        try await patient.whileProgressing.pull(image: image, login: login)
    }
}
