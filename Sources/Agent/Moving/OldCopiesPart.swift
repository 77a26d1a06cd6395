import Escaping
import Hosts
import Logging
import Planning
import Platform
import ServiceLifecycle
import Systems
import Timeouts

/// Reports writes to the old copies of moved applications. `trivet move-job --watch` searches for them.
struct OldCopiesPart: AgentPart, CancellableService {
    private static let tick = Duration.seconds(30)
    private static let shortestPause = Duration.seconds(120)
    /// The pause after a search is at least this many times its duration, which spares a server with many files.
    private static let pauseFactor = 20

    let system = SystemName("old-copies")
    let directory: String
    let logger: Logger

    var services: [any Service] { [self] }

    private var reports: [OldCopyReport] {
        OldCopyReport.watched(in: directory).compactMap {
            OldCopyReport.stored(of: $0.app, on: $0.server, in: directory)
        }
    }

    func health() async -> SystemHealth? {
        let reports = reports
        let changed = reports.filter { $0.problem != nil }
        let notes: [String] = reports.compactMap { report in
            report.error.map {
                "the old copy of \(report.app) cannot be watched: \(String($0.prefix(300)).visible). "
                    + "If \(report.server) is gone, run `trivet move --finish --from USER@\(report.server)`"
            }
        }
        guard !changed.isEmpty || !notes.isEmpty else { return nil }
        return SystemHealth(problems: changed.compactMap(\.problem), notes: notes, next: changed.first?.remedy)
    }

    func metrics(_ page: inout MetricsPage) async {
        page.family("trivet_old_copy_changed", "gauge", "1 if a moved application's old copy has changed.")
        for report in reports {
            guard let first = report.changes.first else { continue }
            page.sample([("stack", report.app), ("server", report.server), ("change", first.visible)], 1)
        }
    }

    func work() async {
        var due = TaskClock.now
        while (try? await SharedTimer.wait(Self.tick)) != nil {
            if TaskClock.now >= due, !OldCopyReport.watched(in: directory).isEmpty { due = await search() }
        }
    }

    /// Searches all old copies, and returns the time of the next search.
    private func search() async -> TaskClock.Instant {
        let start = TaskClock.now
        await logger.attempt("searching the old copies for writes") {
            try await Shell.check(Command(HostPaths.binary, ["move-job", "--watch"], timeout: 6 * 3600))
        }
        return TaskClock.now + max(Self.shortestPause, (TaskClock.now - start) * Self.pauseFactor)
    }
}
