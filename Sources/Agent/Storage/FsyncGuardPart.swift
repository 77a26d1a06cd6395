import EngineTypes
import FoundationEssentials
import Hosts
import Logging
import Planning
import ServiceLifecycle
import Systems

/// Monitors the fsync guard, the service that kills processes whose writes Ceph has refused. Each kill becomes an
/// event.
struct FsyncGuardPart: AgentPart, CancellableService {
    let system = SystemName("fsync-guard")
    let host: String
    let journal: Journal
    /// The file that stores the time of the last log entry read, so a restarted agent neither repeats nor misses a
    /// kill.
    var positionPath = "/var/lib/trivet/fsync-guard.position"
    var isInstalled: @Sendable () -> Bool = { HostManifest.records().contains { $0.resource == FsyncGuard.unitID } }
    var state: @Sendable () async -> UnitState? = {
        let units = await SystemBus.read([.active], of: [FsyncGuard.unit], within: .seconds(1))
        return units?[FsyncGuard.unit]?[.active].map(UnitState.init(name:))
    }

    var services: [any Service] { [self] }

    func health() async -> SystemHealth? {
        guard await isActive() == false else { return nil }
        return SystemHealth(
            problems: ["the fsync guard on \(host) is not running, so its volumes can lose acknowledged writes"],
            next: "trivet host shell \(host) -- journalctl -u trivet-fsync-guard -n50"
        )
    }

    func metrics(_ page: inout MetricsPage) async {
        guard let isActive = await isActive() else { return }
        page.family("trivet_fsync_guard_active", "gauge", "Whether the fsync guard runs on a host that should have it.")
        page.sample([], isActive ? 1 : 0)
    }

    /// Whether the guard's unit is `active`. A guard that keeps crashing is `activating`, never `failed`.
    ///
    /// - Returns: nil if the host should have no guard, or systemd does not respond.
    private func isActive() async -> Bool? {
        guard isInstalled(), let state = await state() else { return nil }
        return state == .active
    }

    func work() async {
        var position = storedPosition
        repeat {
            position = await recordKills(after: position)
        } while (try? await SharedTimer.wait(.seconds(30))) != nil
    }

    var storedPosition: Int? { HostFile.text(positionPath).flatMap { Int($0) } }

    /// Records an event for each kill logged after `position`, and returns the position from which to continue.
    func recordKills(after position: Int?) async -> Int? {
        guard isInstalled(), let log = await Logger.agent.run(FsyncGuardLog.command(since: position)) else {
            return position
        }
        let entries = FsyncGuardLog.entries(in: log.lines).filter { $0.time > position ?? 0 }
        guard let newest = entries.map(\.time).max() else { return position }
        for entry in entries {
            guard let process = entry.killedProcess else { continue }
            await journal.note(
                what: JournalEntry.What.killedByFsyncGuard,
                subject: process,
                detail: "Ceph refused its data at \(entry.date.ISO8601Format()). See `trivet storage`"
            )
        }
        Logger.agent.attempt("saving the position in the fsync guard's log") {
            try HostFile.write(positionPath, Array("\(newest)".utf8), owner: nil, group: nil)
        }
        return newest
    }
}

extension JournalEntry.What {
    static let killedByFsyncGuard = "fsync guard killed a process"
}
