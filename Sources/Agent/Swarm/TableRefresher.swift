import ServiceLifecycle

/// Polls the Swarm at the interval that ``RoutingTableController`` chooses, and immediately after each event.
struct TableRefresher: Service {
    let keeper: RoutingTableController
    var clock: any Clock<Duration> = ContinuousClock()

    func run() async throws {
        await cancelWhenGracefulShutdown {
            while !Task.isCancelled {
                await keeper.refresh()
                let pause = await keeper.interval()
                guard (try? await keeper.wanted.wait(upTo: pause, clock: clock)) != nil else { return }
                // Events arrive in bursts, so wait briefly and handle them with one refresh.
                guard (try? await clock.sleep(for: .milliseconds(50))) != nil else { return }
            }
        }
    }
}
