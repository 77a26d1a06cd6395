import ServiceLifecycle
import Systems

/// Reads the status of the shared storage once a minute, for metrics. Runs on the Swarm leader.
struct StorageLook: Service {
    let board: NewsBoard<StorageStatus?>
    let leader: LeaderTask
    let look: @Sendable () async -> StorageStatus?

    func run() async throws {
        await cancelWhenGracefulShutdown {
            await leader.run("reading Ceph's state", startsAtOnce: true) {
                try await Beat.wait(.seconds(60))
            } leading: {
                board.put(await look())
            } following: {
                board.put(nil)
            }
        }
    }
}
