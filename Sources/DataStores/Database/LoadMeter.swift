import Hosts
import Synchronization

/// Tells the operator which step of a load is running, and how far it is.
final class LoadMeter: Sendable {
    private struct State {
        var bytes = 0
        var lastReport = ContinuousClock.now
    }

    private let job: HostJobContext<MariaDBLoad.Event>
    private let state = Mutex(State())

    init(_ job: HostJobContext<MariaDBLoad.Event>) { self.job = job }

    /// The bytes that the current step has handled.
    var bytes: Int { state.withLock { $0.bytes } }

    /// - Parameter total: the bytes of SQL that the step handles, if they are known.
    func begin(_ step: String, total: Int? = nil) {
        state.withLock { $0 = State() }
        job.report(.began(step: step, total: total))
    }

    func add(_ bytes: Int) {
        let reached: Int? = state.withLock { (state: inout State) -> Int? in
            state.bytes += bytes
            guard state.lastReport.duration(to: .now) >= .milliseconds(500) else { return nil }
            state.lastReport = .now
            return state.bytes
        }
        if let reached { job.report(.reached(bytes: reached)) }
    }

    /// Returns a sink that counts the bytes that it passes on.
    func counting(_ sink: SQLSink) -> SQLSink {
        SQLSink { bytes in
            try await sink.write(bytes)
            self.add(bytes.count)
        }
    }
}
