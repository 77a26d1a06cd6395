import Engines
import FoundationEssentials
import Hosts
import Logging
import Planning
import ServiceLifecycle
import Systems

/// Restarts this host's Ceph monitor when it never finishes the report of a lost OSD.
///
/// Where two hosts do not see each other for a while, such a report can stay with a monitor for good, and Ceph warns of slow
/// operations until that monitor is restarted (tracker.ceph.com, issue 47380).
struct MonitorCare: Service {
    /// Seconds; a report that will be finished is within one.
    private static let patience = 120.0

    let settings: AgentSettings
    let journal: Journal
    var monitor: @Sendable () -> Ceph.Monitor?
    var operations: @Sendable () -> Ceph.Operations?
    var run: @Sendable (Command) async -> CommandResult? = { await Logger.agent.run($0) }
    var now: @Sendable () -> Date = { Date() }

    init(settings: AgentSettings, journal: Journal) {
        self.settings = settings
        self.journal = journal
        let socket = Ceph.AdminSocket("/run/ceph/ceph-mon.\(settings.host).asok")
        monitor = { socket.monitor() }
        operations = { socket.operations() }
    }

    func run() async throws {
        await cancelWhenGracefulShutdown {
            while (try? await Beat.wait(.seconds(60))) != nil { await pass() }
        }
    }

    /// Each host has minutes of its own, so that never two monitors restart at once.
    func pass() async {
        let hosts = ([settings.host] + settings.peers.map(\.name)).sorted()
        let minute = Int(now().timeIntervalSince1970 / 60)
        guard hosts.count > 2, hosts[minute % hosts.count] == settings.host,
            let stuck = operations()?.ops.first(where: Self.isStuck), monitor()?.isWhole == true
        else { return }
        let result = await run(
            Command("systemctl", ["restart", CephFormation.monitorUnit(settings.host)], timeout: 60)
        )
        guard result?.succeeded == true else { return }
        await journal.note(
            what: JournalEntry.What.monitorRestarted,
            subject: settings.host,
            detail: "it did not finish a report of \(Int(clamping: stuck.age)) s ago: \(stuck.description)"
        )
    }

    private static func isStuck(_ operation: Ceph.Operations.Operation) -> Bool {
        operation.description.hasPrefix("osd_failure(") && operation.age > patience
    }
}
