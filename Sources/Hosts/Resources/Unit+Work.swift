import Planning

extension Unit {
    /// Returns when the unit is ready, or when its processes have been idle for a while.
    func waitWhileWorking(until ready: Command) async throws {
        guard let process = try await Systemd.show(name, ["MainPID"])["MainPID"].flatMap({ Int32($0) }), process > 0
        else { return }
        let monitor = ActivityMonitor()
        monitor.watch(process: process)
        let pause = 0.5
        try await Stopwatch().poll(within: .seconds(90), every: .seconds(pause)) { () -> PollResult<Void> in
            if try await Shell.run(ready).succeeded { return .done(()) }
            return .waiting(nil, isMoving: await monitor.hasProgressed(over: pause))
        } late: { _ in
        }
    }
}
