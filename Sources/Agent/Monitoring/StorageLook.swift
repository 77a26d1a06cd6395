import ServiceLifecycle
import Systems

/// How the files are, for the numbers: the leader's agent looks once a minute.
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
