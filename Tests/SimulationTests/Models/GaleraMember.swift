import FoundationEssentials
import Planning
import Systems

/// The MariaDB server of one host, with its files and the functions of `member.sh`.
final class GaleraMember {
    /// A membership that had a quorum.
    struct View: Equatable {
        let number: Int
        let members: [String]
    }

    /// The transfer of missed transactions from a donor's process.
    struct Transfer {
        unowned let donor: GaleraMember
        let donorProcess: Int?
        let end: Duration
    }

    private static let flowControlLimit = 16

    unowned let host: SimulatedHost

    // The state on disk.
    var committed: [GaleraModel.Transaction] = []
    var view: View?
    var wasLast = false
    var needsCrashRecovery = false
    private(set) var forks: [HostDatabase.Fork] = []
    private(set) var uuid = ""

    // The state of the process.
    var unit = HostDatabase.Unit.stopped
    /// The transactions that the member has received, and has yet to commit.
    var queue: [GaleraModel.Transaction] = []
    /// The processes with which this one last agreed on a membership.
    var group: [Int?] = []
    /// The time at which the member stops waiting for a changed group to become what it was.
    var regroupsAt: Duration?
    var isPrimary = false
    var transfer: Transfer?
    /// Whether the member has stopped committing. Only the fault's end or a restart clears this.
    var isStalled = false
    /// Whether the member declares its group primary at the next opportunity.
    var forcesQuorum = false
    private(set) var processID: Int?
    private(set) var preferredDonors: [String] = []
    private var isBootstrapping = false

    init(_ host: SimulatedHost) { self.host = host }

    private var world: World { host.world }
    var received: [GaleraModel.Transaction] { committed + queue }
    var isSynced: Bool { isPrimary && transfer == nil }
    var requestsFlowControl: Bool { isSynced && queue.count >= Self.flowControlLimit }

    var report: HostDatabase {
        var report = HostDatabase(unit: unit, isBootstrapping: isBootstrapping, wasLast: wasLast, forks: forks)
        report.view = view.map { HostDatabase.View(number: $0.number, members: $0.members, own: uuid) }
        let position = HostDatabase.Position("simulated", committed.count)
        if report.isDown, !committed.isEmpty { report.position = position }
        guard unit == .running else { return report }
        report.live = HostDatabase.Live(
            isPrimary: isPrimary,
            isReady: isSynced,
            state: isSynced ? 4 : isPrimary ? 1 : 0,
            size: group.count,
            position: position,
            queue: queue.count
        )
        return report
    }

    func start(bootstrapping: Bool = false) {
        guard processID == nil else { return }
        processID = world.newID()
        if view == nil { uuid = "\(host.name)-\(world.newID())" }
        unit = .starting
        isBootstrapping = bootstrapping
        forcesQuorum = bootstrapping
    }

    func kill(leaving state: HostDatabase.Unit) {
        guard processID.take() != nil else { return }
        unit = state
        needsCrashRecovery = true
        (queue, group, regroupsAt, transfer) = ([], [], nil, nil)
        (isPrimary, isStalled, isBootstrapping, forcesQuorum) = (false, false, false, false)
    }

    func commitQueue() {
        guard !isStalled, !queue.isEmpty else { return }
        committed += queue
        queue = []
    }
}

extension GaleraMember {
    func run(_ call: ScriptCall, _ reply: Reply<CommandResult>) {
        switch call.function {
        case "end_connections", "list_keyless", "upgrade_tables": return reply.succeed(.success)
        case "note_forks": noteForks(call.arguments[0])
        case "join_cluster":
            if processID == nil { preferredDonors = call.arguments[0].split(separator: ",").map { String($0) } }
            start()
            host.reach(.joiningDatabase)
        case "recover":
            guard isBefore(call.arguments[1]) else { return reply.succeed(.failure("the vote is out of date")) }
            noteForks(call.arguments[0])
            (view, wasLast) = (nil, true)
            start(bootstrapping: true)
        case "revive":
            noteForks(call.arguments[0])
            guard unit == .running, call.arguments[1] == "\(committed.count)", isBefore(call.arguments[2]) else {
                return reply.succeed(.failure("the vote is out of date"))
            }
            forcesQuorum = !isPrimary
        case "stop": stop()
        case "leave": kill(leaving: .stopped)
        case "set_aside": if processID == nil { (committed, view, wasLast) = ([], nil, false) }
        default: return world.fail("The simulation has no model of the shell function \(call.function).")
        }
        if forcesQuorum { host.reach(.restartingDatabase) }
        world.note("MariaDB on \(host.name) at \(committed.count): \(call.function) \(call.arguments.first ?? "")")
        host.after(milliseconds: 50...1000) { reply.succeed(.success) }
    }

    /// Shuts down cleanly, which removes the saved view. A server that is still starting or stalled is killed.
    private func stop() {
        if unit == .running, !isStalled {
            commitQueue()
            if isPrimary, let view { world.galera.noteDeparture(of: self, from: view) }
            view = nil
        }
        kill(leaving: .stopped)
    }

    private func noteForks(_ json: String) {
        forks = (try? JSONDecoder().decode([HostDatabase.Fork].self, from: Data(json.utf8))) ?? []
    }

    private func isBefore(_ unixTime: String) -> Bool { world.date.timeIntervalSince1970 < Double(unixTime) ?? 0 }
}
