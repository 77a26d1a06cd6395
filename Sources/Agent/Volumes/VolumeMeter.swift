import FoundationEssentials
import Hosts
import Logging
import Systems
import Timeouts

/// Measures the size and growth of volumes in the background. CephFS tracks sizes, but walking a plain directory can
/// take longer than a request may wait.
actor VolumeMeter: CancellableService {
    struct Reading: Sendable, Equatable {
        var measure: VolumeFiles.Measure
        /// The growth in bytes per day.
        var growth: Int?
    }

    private let files: VolumeFiles
    private let path: String
    private let wanted = WakeSignal()
    private var last: [String: VolumeFiles.Measure] = [:]
    private var history: VolumeHistory
    private var passes = 0

    init(
        files: VolumeFiles,
        path: String
    ) {
        self.files = files
        self.path = path
        history = HostFile.json(VolumeHistory.self, at: path) ?? VolumeHistory()
    }

    /// Measures a minute after startup, then every hour and on demand.
    func work() async {
        var pause = Duration.seconds(60)
        while (try? await wanted.wait(upTo: pause)) != nil {
            await measure()
            pause = .seconds(3600)
        }
    }

    func measure() async {
        if let sizes = try? await files.measure(within: 600) {
            last = sizes
            note(sizes.compactMapValues(\.size))
        }
        passes += 1
    }

    private func note(_ sizes: [String: Int]) {
        let before = history
        history.note(sizes, at: TaskClock.date)
        guard history != before, let data = try? JSONEncoder().encode(history) else { return }
        // A failed write is only logged, because the history just feeds the growth column of the volume list.
        Logger.agent.attempt("writing \(path)") { try HostFile.write(path, Array(data), mode: "0600") }
    }

    /// Returns the last measurements without measuring again.
    func known() -> [String: VolumeFiles.Measure] { last }

    /// Starts a measurement and waits up to 1.2 s for it. If it takes longer, returns the previous results.
    func recent() async -> [String: Reading] {
        let before = passes
        wanted.raise()
        for _ in 0..<12 where passes == before {
            guard (try? await TaskClock.sleep(for: .milliseconds(100))) != nil else { break }
        }
        let now = TaskClock.date
        return last.reduce(into: [:]) { all, entry in
            let growth = entry.value.size.flatMap { history.growth(of: entry.key, size: $0, at: now) }
            all[entry.key] = Reading(measure: entry.value, growth: growth)
        }
    }
}
