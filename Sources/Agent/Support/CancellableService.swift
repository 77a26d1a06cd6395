import ServiceLifecycle

/// A background service with nothing to finish at shutdown, so the shutdown simply cancels its work.
protocol CancellableService: Service {
    /// Runs until its task is cancelled.
    func work() async
}

extension CancellableService {
    func run() async throws {
        await cancelWhenGracefulShutdown { await self.work() }
    }
}
