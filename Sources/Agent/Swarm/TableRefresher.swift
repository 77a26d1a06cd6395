import ServiceLifecycle

/// Polls the Swarm at the interval that ``RoutingTableController`` chooses, and soon after each event.
struct TableRefresher: Service {
    let keeper: RoutingTableController
    var clock: any Clock<Duration> = ContinuousClock()

    func run() async throws {
        await cancelWhenGracefulShutdown {
            var throttle = ReadingThrottle()
            while !Task.isCancelled {
                let start = ContinuousClock.now
                await keeper.refresh()
                let end = ContinuousClock.now
                let gap = throttle.gap(afterReadingFor: start.duration(to: end))
                let pause = await keeper.interval()
                guard (try? await keeper.wanted.wait(upTo: pause, clock: clock)) != nil else { return }
                // Events arrive in bursts, so wait briefly and handle them with one refresh.
                let rest: Duration = max(gap - end.duration(to: .now), .milliseconds(50))
                guard (try? await clock.sleep(for: rest)) != nil else { return }
            }
        }
    }
}
