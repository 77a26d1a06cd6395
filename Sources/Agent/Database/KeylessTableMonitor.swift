import Hosts
import Logging
import Planning
import Systems
import Timeouts

/// Looks for large tables without a primary key in the background, so that `trivet status` never waits for the search.
struct KeylessTableMonitor: CancellableService {
    private static let shortestPause = Duration.seconds(60)
    /// The pause after a search, as a multiple of its duration. Searching thousands of tables takes seconds.
    private static let pauseFactor = 200

    /// Whether this host is the Galera member that receives writes. Only that host searches, to avoid duplicate
    /// warnings.
    let isWriter: @Sendable () -> Bool
    private let found = ObservableValue<String?>(nil)

    var warning: String? { isWriter() ? found.value : nil }

    func work() async {
        var pause = Self.shortestPause
        while (try? await TaskClock.sleep(for: pause)) != nil {
            let start = TaskClock.now
            await search()
            pause = max(Self.shortestPause, (TaskClock.now - start) * Self.pauseFactor)
        }
    }

    private func search() async {
        guard isWriter() else { return found.put(nil) }
        await Logger.agent.attempt("looking for tables without a primary key") {
            found.put(KeylessTable.warning(about: try KeylessTable.parse(await Shell.run(KeylessTable.list))))
        }
    }
}
