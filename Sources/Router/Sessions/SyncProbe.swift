import NIOCore
import RouterProtocol

/// Waits until a database member has applied all earlier writes, by running `SELECT 1` with `wsrep_sync_wait`.
///
/// The probe has its own connection, because MariaDB ignores `wsrep_sync_wait` on a connection that was reset
/// (mariadb-corporation/galera#613). `WSREP_SYNC_WAIT_UPTO_GTID` is not an alternative: it returns just before the
/// commit, and under load the next read misses the row once in a few hundred times.
final class SyncProbe: BackendOwner {
    private unowned let worker: RouterWorker
    private let member: Int
    private var backend: BackendConnection?
    /// The callbacks for the running probe. Callers that arrive after it was sent are queued in `waiting` for the next.
    private var asked: [(Bool) -> Void] = []
    private var waiting: [(Bool) -> Void] = []
    private var isOver = false

    static let statement = "SET STATEMENT wsrep_sync_wait=1 FOR SELECT 1"
    private static let question = Command.text(.query, statement)

    init(worker: RouterWorker, member: Int) {
        self.worker = worker
        self.member = member
    }

    /// Checks that the database member has caught up on replication.
    ///
    /// - Parameter told: called with true once the member has applied every change replicated before this call, or with
    ///   false if the probe fails.
    func ask(_ told: @escaping (Bool) -> Void) {
        guard !isOver else { return told(false) }
        waiting.append(told)
        begin()
    }

    private func begin() {
        guard asked.isEmpty, !waiting.isEmpty else { return }
        asked = waiting
        waiting = []
        worker.counts.probes += 1
        if let backend {
            if backend.isReady { send(backend) }
            return
        }
        let watch = worker.rules.settings.watch
        let request = MemberLogin.Request(
            user: watch.user,
            password: watch.password,
            collation: 45,
            capabilities: [.longFlag, .multiResults, .transactions],
            wantsTLS: worker.rules.memberTLS != nil
        )
        backend = worker.connect(member, request, owner: self)
    }

    private func send(_ backend: BackendConnection) {
        backend.send(Self.question, form: .results, for: .probe)
        backend.flush()
    }

    /// Stops the probe permanently, after its member was removed from the settings.
    func end() {
        isOver = true
        backend?.quit()
        backend = nil
        tell(false)
    }

    private func tell(_ isReached: Bool) {
        let heard = asked
        asked = []
        for told in heard { told(isReached) }
        begin()
    }

    private func failed() {
        backend = nil
        tell(false)
    }

    func backendIsReady(_ backend: BackendConnection) { if !asked.isEmpty { send(backend) } }
    func backendFailed(_ backend: BackendConnection, _ error: ErrorPacket) { failed() }
    func backendIsLost(_ backend: BackendConnection, _ reason: String) { failed() }

    func backendResponded(
        _ backend: BackendConnection,
        _ purpose: PendingResponse.Purpose,
        _ outcome: PendingResponse.Outcome?
    ) {
        guard purpose == .probe else { return }
        // Error 1193 means that the server has no `wsrep_sync_wait`. It is standalone, and so always up to date.
        if case .error(let error) = outcome, error.code != 1193 { tell(false) } else { tell(true) }
    }

    func backend(_ backend: BackendConnection, got: ReplyTracker.Meaning, _ packet: ByteBuffer, isFirst: Bool)
        -> BackendConnection.Verdict
    { .pass }
    func backend(_ backend: BackendConnection, passed bytes: ByteBuffer) {}
    func backendFlushes(_ backend: BackendConnection) {}
    func backendCanTakeMore(_ backend: BackendConnection) {}
    var acceptsBytes: Bool { true }
}
