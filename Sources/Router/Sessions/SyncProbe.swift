import NIOCore
import RouterProtocol

/// Asks one member when it has everything that was written: a read that waits for the cluster's order, and shows nothing.
///
/// Over a connection of its own, which is never reset: MariaDB ignores `wsrep_sync_wait` on one that was
/// (mariadb-corporation/galera#613). Not by the position that the writer tells: `WSREP_SYNC_WAIT_UPTO_GTID` compares with what
/// is about to be committed, and a read right behind it misses the row once in some hundred times under load.
final class SyncProbe: BackendOwner {
    private unowned let worker: RouterWorker
    private let member: Int
    private var backend: BackendConnection?
    /// Who hears the answer to the question under way, and who came after it was asked.
    private var asked: [(Bool) -> Void] = []
    private var waiting: [(Bool) -> Void] = []
    private var isOver = false

    static let statement = "SET STATEMENT wsrep_sync_wait=1 FOR SELECT 1"
    private static let question = Command.text(.query, statement)

    init(worker: RouterWorker, member: Int) {
        self.worker = worker
        self.member = member
    }

    /// - Parameter told: called with true once the member has all that was in the cluster's order before this call, with false
    ///   when it does not say.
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

    /// Its member is none any more.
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
    func backendFailed(_ backend: BackendConnection, _ error: ErrorAnswer) { failed() }
    func backendIsLost(_ backend: BackendConnection, _ reason: String) { failed() }

    func backendAnswered(_ backend: BackendConnection, _ purpose: Expectation.Purpose, _ outcome: Expectation.Outcome?)
    {
        guard purpose == .probe else { return }
        // A server that knows nothing of waiting is in no cluster.
        if case .error(let error) = outcome, error.code != 1193 { tell(false) } else { tell(true) }
    }

    func backend(_ backend: BackendConnection, got: ReplyTracker.Meaning, _ packet: ByteBuffer, isFirst: Bool)
        -> BackendConnection.Verdict
    { .pass }
    func backend(_ backend: BackendConnection, passed bytes: ByteBuffer) {}
    func backendFlushes(_ backend: BackendConnection) {}
    func backendCanTakeMore(_ backend: BackendConnection) {}
    var takesBytes: Bool { true }
}
