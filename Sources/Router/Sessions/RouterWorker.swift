import Logging
import NIOCore
import NIOPosix
import NIOSSL
import RouterProtocol

/// All that runs on one event loop: its sessions, its connections to members, its view of them, its counts.
///
/// Nothing of it is shared with another loop, so nothing of it needs a lock.
final class RouterWorker {
    let loop: any EventLoop
    let index: Int
    private(set) var rules: Rules
    private(set) var view: FleetView {
        didSet { settleTargets() }
    }
    /// What the view says of the usual questions, so that a statement does not copy it.
    private var writer: Int?
    private var localMain: Int?
    private var localReader: Int?
    private(set) var isAnyLagging = false

    private func settleTargets() {
        writer = view.writer
        localMain = view.main(.local)
        localReader = view.reader(.split, seed: 0)
        isAnyLagging = view.order.contains { view.members[$0].isLagging }
    }

    func isLagging(_ member: Int) -> Bool { isAnyLagging && view.members[member].isLagging }

    func main(_ policy: RouterSettings.Policy) -> Int? { policy == .local ? localMain : writer }

    func reader(_ policy: RouterSettings.Policy, seed: Int) -> Int? {
        switch policy {
        case .any: view.reader(policy, seed: seed)
        case .local: writer == localMain ? nil : writer
        case .split, .writer: localReader
        }
    }

    var counts = Counts()
    let pool = BackendPool()
    var marks = MarkRows()
    var memberPasswords = MemberPasswords()
    let fleet: Fleet
    let logger: Logger
    private(set) var sessions: [UInt32: Session] = [:]
    private var watermark = ReplicationWatermark()
    private var probes: [Int: SyncProbe] = [:]
    /// Connections to each member.
    private(set) var backends: [Int: Int] = [:]
    var generator = SystemRandomNumberGenerator()
    private(set) var isDraining = false
    /// Sessions past the queue.
    var greeted = 0

    init(loop: any EventLoop, index: Int, rules: Rules, view: FleetView, fleet: Fleet, logger: Logger) {
        self.loop = loop
        self.index = index
        self.logger = logger
        self.rules = rules
        self.view = view
        self.fleet = fleet
        settleTargets()
    }

    func add(_ session: Session) { sessions[session.id] = session }
    func remove(_ session: Session) { sessions[session.id] = nil }

    func see(_ new: FleetView) {
        let old = view
        view = new
        for index in new.members.indices where old.members.indices.contains(index) {
            if !new.isReadable(index) { pool.drop(index) }
            if new.members[index].condition == .removed { probes.removeValue(forKey: index)?.end() }
            if case .lost(let why) = new.members[index].condition, old.members[index].condition != .lost(why) {
                for session in sessions.values { session.memberIsLost(index, "\(new.members[index].name) \(why)") }
            }
        }
        for session in sessions.values {
            if new.writer != old.writer { session.loseNamedLocks() }
            session.leaveRemoved()
            session.viewChanged()
        }
    }

    static let chores = TimeAmount.seconds(5)

    /// Now and then: ends connections that nobody needs.
    func tidy() {
        pool.prune()
        guard view.order.count < view.members.count else { return }
        for session in sessions.values { session.leaveRemoved() }
    }

    func noteSlow(_ line: ControlAnswers.SessionLine, nanoseconds: Int64) {
        logger.notice(
            "slow statement",
            metadata: [
                "seconds": "\(Double(nanoseconds / 1_000_000) / 1000)", "statement": "\(line.statement ?? "")",
                "user": "\(line.user)", "schema": "\(line.schema ?? "")", "member": "\(line.member ?? "")",
                "session": "\(line.id)",
            ]
        )
    }

    func obey(_ rules: Rules) { self.rules = rules }

    func drain() {
        isDraining = true
        for session in sessions.values { session.drain() }
    }

    // MARK: What was written, and who has it

    /// A session wrote something; the count is what it must see from now on.
    func wrote() -> UInt64 { watermark.wrote() }

    /// Whether a member has what a session wrote; when not, it is asked to say when.
    func hasReached(_ member: Int, _ mark: UInt64) -> Bool {
        if watermark.hasReached(member, mark) { return true }
        if watermark.begin(member, now: .now()) {
            probe(member).ask { [unowned self] isReached in watermark.end(member, isReached: isReached) }
        }
        return false
    }

    /// Calls back on this loop if the member turns out to have every write that was acknowledged before now.
    func awaitAcknowledgedWrites(on member: Int, then proceed: @escaping @Sendable (RouterWorker) -> Void) {
        let worker = NIOLoopBound(self, eventLoop: loop)
        fleet.waitingReads.add(for: member) { worker.eventLoop.execute { proceed(worker.value) } }
        fleet.refreshReports()
    }

    func probe(_ member: Int) -> SyncProbe {
        if let probe = probes[member] { return probe }
        let probe = SyncProbe(worker: self, member: member)
        probes[member] = probe
        return probe
    }

    /// Connects to a member and logs in; the owner hears how it went.
    func connect(_ member: Int, _ login: MemberLogin.Request, owner: any BackendOwner) -> BackendConnection {
        let place = view.members[member]
        let key = BackendKey(
            member: member,
            user: login.user,
            capabilities: login.capabilities.intersection(.forming),
            collation: login.collation
        )
        let backend = BackendConnection(
            member: member,
            name: place.name,
            key: key,
            login: MemberLogin(login),
            tls: login.wantsTLS ? rules.memberTLS : nil,
            logger: logger
        )
        backend.owner = owner
        backends[member, default: 0] += 1
        open(backend, place)
        return backend
    }

    private func open(_ backend: BackendConnection, _ place: FleetView.Member) {
        let bound = NIOLoopBound(backend, eventLoop: loop)
        let patience = TimeAmount.milliseconds(Int64(rules.settings.deadlines.connect * 1000))
        let watch = loop.assumeIsolated().scheduleTask(in: patience) {
            if !backend.isReady, !backend.isClosed { backend.abandon("\(place.name) did not let us in in time") }
        }
        ClientBootstrap(group: loop)
            .connectTimeout(patience)
            .channelOption(.tcpOption(.tcp_nodelay), value: 1)
            .channelOption(.maxMessagesPerRead, value: 1)
            .channelOption(
                .recvAllocator,
                value: AdaptiveRecvByteBufferAllocator(minimum: 2048, initial: 8192, maximum: 65536)
            )
            .channelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    try channel.pipeline.syncOperations.addHandler(bound.value)
                }
            }
            .connect(host: place.address, port: place.port)
            .assumeIsolated()
            .whenComplete { [self] result in
                switch result {
                case .success(let channel):
                    channel.closeFuture.assumeIsolated().whenComplete { _ in
                        watch.cancel()
                        self.backends[backend.member, default: 1] -= 1
                    }
                    if backend.isClosed { channel.close(promise: nil) }
                case .failure(let error):
                    watch.cancel()
                    backends[backend.member, default: 1] -= 1
                    fleet.suspect(place.name)
                    backend.refused(error)
                }
            }
    }
}
