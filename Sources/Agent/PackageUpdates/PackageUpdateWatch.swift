import FoundationEssentials
import Hosts
import Logging
import Planning
import Platform
import ServiceLifecycle
import Systems

/// Asks APT which updates wait: when the agent starts, and whenever Debian's package lists or the installed packages have
/// changed, so once a day and after each upgrade.
actor PackageUpdateWatch: Service {
    nonisolated let news = NewsBoard<PackageUpdates?>(nil)
    private let path: String
    private let look: @Sendable () async -> CommandResult?
    private let times: @Sendable () -> [Double]
    private let now: @Sendable () -> Date
    /// Since when something urgent has been waiting; kept on the disk, since agents restart more often than hosts are upgraded.
    private var since: Date?
    private var before: [Double] = []
    private var answered: [Double] = []

    init(
        path: String,
        look: @escaping @Sendable () async -> CommandResult? = { try? await Shell.run(PackageUpdates.look) },
        times: @escaping @Sendable () -> [Double] = {
            [PackageUpdateWatch.lists, "/var/lib/dpkg/status"].map(PackageUpdateWatch.modified)
        },
        now: @escaping @Sendable () -> Date = { Date() }
    ) {
        self.path = path
        self.look = look
        self.times = times
        self.now = now
        since = HostFile.text(path).flatMap { Double($0.trimmed) }.map(Date.init(timeIntervalSince1970:))
    }

    func run() async throws {
        await cancelWhenGracefulShutdown {
            repeat { await self.pass() } while (try? await Beat.wait(.seconds(30))) != nil
        }
    }

    /// Looks when all has been at rest since the last pass: an APT at work is left alone.
    func pass() async {
        let current = times()
        defer { before = current }
        // One that a signal ended, such as with the host, has said nothing.
        guard current == before, current != answered, let result = await look(), result.status < 128 else { return }
        answered = current
        var updates = PackageUpdates(result)
        updates.listsAt = Date(timeIntervalSince1970: Self.modified(Self.lists))
        if !updates.security.isEmpty || updates.needsReboot { updates.since = since ?? now() }
        news.put(updates)
        guard updates.since != since else { return }
        since = updates.since
        // Without it the time of waiting begins again, and no more.
        Logger.agent.attempt("writing \(path)") {
            try HostFile.write(path, Array((since.map { "\($0.timeIntervalSince1970)" } ?? "").utf8))
        }
    }

    private static let lists = "/var/lib/apt/lists"

    private static func modified(_ path: String) -> Double { FileStamp(path)?.modified ?? 0 }
}
