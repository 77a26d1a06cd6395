import Engines
import Logging
import Synchronization
import Timeouts

/// Lets Docker create a container during a failover while its volume is still being taken over.
///
/// Docker mounts a volume once to create a container, and again to start it. The first mount only fills an empty volume
/// from the image, so a volume that has files needs no lock for it. See docs/internals/files.md, "Taking over a volume".
final class EarlyTakeover: CancellableService {
    /// The mount waits for the lock if Docker takes longer than this many seconds to list its containers.
    private static let listingTimeout = 2.0

    private let controller: VolumeController
    private let docker: Docker.Client
    private let isFailingOver: @Sendable () -> Bool
    private let wanted = AsyncStream.makeStream(of: String.self)
    /// The IDs of the mounts that were granted without a lock.
    private let unlockedMounts = Mutex<Set<String>>([])

    init(controller: VolumeController, docker: Docker.Client, isFailingOver: @escaping @Sendable () -> Bool) {
        self.controller = controller
        self.docker = docker
        self.isFailingOver = isFailingOver
    }

    func work() async {
        await withDiscardingTaskGroup { group in
            for await name in self.wanted.stream {
                // The mount that starts the container tries again, and reports a failure to Docker.
                group.addTask { try? await self.controller.lockInAdvance(name) }
            }
        }
    }

    /// Begins the takeover in the background during a failover, and returns whether this mount can do without it.
    func admits(_ name: String, id: String) async throws -> Bool {
        guard isFailingOver(), await isOnlyForCreation(name) else { return false }
        // The takeover comes first, because the lost host's client may block the directory until it is fenced.
        wanted.continuation.yield(name)
        guard try await controller.files.hasFiles(name, within: VolumeController.mountTimeoutSeconds) else {
            return false
        }
        unlockedMounts.withLock { _ = $0.insert(id) }
        return true
    }

    /// Forgets a mount, and returns whether ``admits(_:id:)`` granted it.
    func ends(_ id: String) -> Bool { unlockedMounts.withLock { $0.remove(id) != nil } }

    /// Docker lists a container before it can start it. If it lists none with the volume, the mount that it is
    /// waiting for cannot belong to a start.
    private func isOnlyForCreation(_ name: String) async -> Bool {
        let containers = await answer(within: Self.listingTimeout) { [docker] in try? await docker.containers() }
        guard let containers = containers ?? nil else { return false }
        return !containers.contains { $0.trivetVolumes.contains(name) }
    }
}
