import Systems

/// Reads the status of the shared storage once a minute, for metrics. Runs on the Swarm leader.
struct StorageMetricsProbe: CancellableService {
    let board: ObservableValue<StorageStatus?>
    let leader: LeaderTask
    let look: @Sendable () async -> StorageStatus?

    func work() async {
        await leader.run("reading Ceph's state", startsAtOnce: true) {
            try await SharedTimer.wait(.seconds(60))
        } leading: {
            board.put(await look())
        } following: {
            board.put(nil)
        }
    }
}
