import Timeouts

/// Polls the Swarm at the interval that ``RoutingTableController`` chooses, and soon after each event.
struct TableRefresher: CancellableService {
    let tableController: RoutingTableController

    func work() async {
        var throttle = ReadingThrottle()
        while !Task.isCancelled {
            let start = TaskClock.now
            await tableController.refresh()
            let end = TaskClock.now
            let gap = throttle.gap(
                afterReadingFor: start.duration(to: end),
                isUrgent: tableController.isFailingOver
            )
            let pause = await tableController.interval()
            guard (try? await tableController.wanted.wait(upTo: pause)) != nil else { return }
            // Events arrive in bursts, so wait briefly and handle them with one refresh.
            let rest: Duration = max(gap - end.duration(to: .now), .milliseconds(50))
            guard (try? await TaskClock.sleep(for: rest)) != nil else { return }
        }
    }
}
