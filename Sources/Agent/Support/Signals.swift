import Dispatch
import Glibc
import ServiceLifecycle
import Timeouts

/// Shuts a service group down gracefully on SIGTERM or SIGINT.
enum Signals {
    /// - Parameter noteStop: runs as soon as the signal arrives.
    static func run(_ services: ServiceGroup, noteStop: @escaping @Sendable () -> Void = {}) async throws {
        let (stream, continuation) = AsyncStream<Void>.makeStream()
        let sources = [SIGTERM, SIGINT].map { number in
            _ = signal(number, SIG_IGN)
            let source = DispatchSource.makeSignalSource(signal: number, queue: .global())
            source.setEventHandler { continuation.yield() }
            source.resume()
            return source
        }
        defer { for source in sources { source.cancel() } }
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await services.run() }
            group.addTask {
                for await _ in stream {
                    noteStop()
                    await services.triggerGracefulShutdown()
                    // Exit after a short wait even if peer connections or followed logs are still open. No data is
                    // lost, and a slow shutdown would prolong the time for which peers treat this host as dead.
                    try await TaskClock.sleep(for: .milliseconds(700))
                    Glibc.exit(0)
                }
            }
            try await group.next()
            group.cancelAll()
        }
    }
}
