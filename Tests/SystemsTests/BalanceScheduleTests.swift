import Systems
import Testing

@Suite struct `The schedule of rebalancing` {
    @Test(arguments: [Duration.seconds(60), nil]) func `only a host's return starts a rebalancing, after the delay`(
        delay: Duration?
    ) {
        var schedule = BalanceSchedule(delay: delay)
        schedule.observe(usable: ["a", "b"], now: .zero)
        schedule.observe(usable: ["a"], now: .seconds(5))
        #expect(schedule.work(now: .seconds(100)) == .checkMemory)
        schedule.didCheck(now: .seconds(100))
        schedule.observe(usable: ["a", "b"], now: .seconds(100))
        #expect(schedule.work(now: .seconds(159)) == nil)
        #expect(schedule.work(now: .seconds(160)) == (delay == nil ? nil : .rebalance))
        schedule.observe(usable: ["a", "b"], now: .seconds(7 * 3600))
        #expect(schedule.work(now: .seconds(7 * 3600)) == .checkMemory)
    }
}
