internal import ServiceLifecycle
internal import Systems

/// How the files are, for the numbers: the leader's agent looks once a minute.
struct StorageLook: Service {
    let board: NewsBoard<StorageStatus?>
    let isLeader: @Sendable () async -> Bool
    let look: @Sendable () async -> StorageStatus?

    func run() async throws {
        await cancelWhenGracefulShutdown {
            repeat {
                board.put(await isLeader() ? await look() : nil)
            } while (try? await Beat.wait(.seconds(60))) != nil
        }
    }
}
