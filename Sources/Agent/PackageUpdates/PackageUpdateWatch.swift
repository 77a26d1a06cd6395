import FoundationEssentials
import Hosts
import Logging
import Planning
import Platform
import Systems
import Timeouts

/// Queries APT for pending updates at startup, and whenever the package lists or the installed packages change. In
/// practice, that is once a day and after each upgrade.
actor PackageUpdateWatch: CancellableService {
    nonisolated let news = ObservableValue<PackageUpdates?>(nil)
    private let path: String
    private let times: @Sendable () -> [Double]
    /// When a security update or a reboot first became pending. It is saved to disk, because agents restart more often
    /// than hosts are upgraded.
    private var since: Date?
    private var before: [Double] = []
    private var answered: [Double] = []

    init(
        path: String,
        times: @escaping @Sendable () -> [Double] = {
            [PackageUpdateWatch.lists, "/var/lib/dpkg/status"].map(PackageUpdateWatch.modified)
        }
    ) {
        self.path = path
        self.times = times
        since = HostFile.text(path).flatMap { Double($0.trimmed) }.map(Date.init(timeIntervalSince1970:))
    }

    func work() async {
        repeat { await pass() } while (try? await SharedTimer.wait(.seconds(30))) != nil
    }

    /// Queries APT once its files have stopped changing between passes, so that a running APT is not disturbed.
    func pass() async {
        let current = times()
        defer { before = current }
        // A status of 128 or more means that a signal killed the query, for example at shutdown. Ignore that result.
        guard current == before, current != answered, let result = try? await Shell.run(PackageUpdates.look),
            result.status < 128
        else { return }
        answered = current
        var updates = PackageUpdates(result)
        updates.listsAt = Date(timeIntervalSince1970: Self.modified(Self.lists))
        if !updates.security.isEmpty || updates.needsReboot { updates.since = since ?? TaskClock.date }
        news.put(updates)
        guard updates.since != since else { return }
        since = updates.since
        // A failed write is harmless: the waiting time only starts over after a restart.
        Logger.agent.attempt("writing \(path)") {
            try HostFile.write(path, Array((since.map { "\($0.timeIntervalSince1970)" } ?? "").utf8))
        }
    }

    private static let lists = "/var/lib/apt/lists"

    private static func modified(_ path: String) -> Double { FileStamp(path)?.modified ?? 0 }
}
