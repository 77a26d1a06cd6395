import Systems
import Timeouts

/// Receives the reports of this host's database router for as long as the agent runs, reconnecting as needed.
struct RouterLink: CancellableService {
    let client: RouterClient
    let controller: WriterController
    /// Whether the estate has a database, and therefore a router.
    let isWanted: @Sendable () -> Bool

    func work() async {
        repeat {
            await listen()
        } while (try? await TaskClock.sleep(for: isWanted() ? .milliseconds(500) : .seconds(5))) != nil
    }

    private func listen() async {
        guard isWanted() else { return }
        try? await client.follow { await controller.hear($0) }
        await controller.hear(nil)
    }
}
