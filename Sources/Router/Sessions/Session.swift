import NIOCore
import NIOSSL
import RouterProtocol

/// A client connection and its connections to database members, all on one event loop.
///
/// The session does the I/O. Its decisions are made by `ClientLogin`, `Classifier`, `Route` and `ReplyTracker`.
final class Session: ChannelDuplexHandler {
    typealias InboundIn = ByteBuffer
    typealias OutboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    enum Phase { case queued, login, serving, over }

    let id: UInt32
    let worker: RouterWorker
    let client: String
    var phase = Phase.queued
    var login: ClientLogin
    var capabilities: Capabilities = []
    var collation: UInt8 = 45
    var attributes: [UInt8]?
    /// Whether to enable compression when the login completes.
    var compresses = false
    var compression: Compression?
    var user: RouterSettings.User? { didSet { policy = user?.policy } }
    /// The user's routing policy. It is cached because reading `user` copies the whole struct.
    private(set) var policy: RouterSettings.Policy?
    /// Whether the session has been counted towards its user's connection limit.
    var isAdmitted = false
    private let arrived = NIODeadline.now()
    /// The timer that closes the connection if the client does not log in.
    private var loginWatch: Scheduled<Void>?
    /// Whether the session counts towards its client address's limit of unauthenticated connections.
    private var isUnauthenticated = false
    /// Whether the session counts towards its client address's limit of queued connections.
    private var isWaiting = false

    var state = SessionState()
    /// The connection for writes and session state. It goes to the writer, or to this host's member with policy
    /// `local`.
    var main: BackendConnection?
    /// The index of the member that the main connection last used, which therefore has all of the session's writes.
    var home: Int?
    /// The connection for reads, if they go to a different member than writes.
    var reader: BackendConnection?
    /// The connection that ran the last statement.
    var last: ObjectIdentifier?
    var job: Job?
    var prepared: [UInt32: Prepared] = [:]
    var lastPrepared: UInt32 = 0
    /// The serial number of the session's last write. The router uses it to check whether a database member has applied
    /// that write.
    var written: UInt64 = 0
    /// The version of the session's variables that could not be restored on the read connection. Reads use the main
    /// connection until the variables change again.
    var failedReplayVersion: Int?
    /// The session's row in the `trivet_writes` table, allocated at its first `exactly_once` write.
    var markRow: UInt64?
    /// Whether updating the `trivet_writes` table failed permanently, which disables `exactly_once` for this session.
    var cannotMark = false
    /// Whether a transaction was lost between statements. The client's next statement receives the error.
    var isTransactionBroken = false

    var context: ChannelHandlerContext?
    var inbound = ByteBuffer()
    /// Whether the channel to the client is writable.
    private(set) var acceptsBytes = true
    var outlet = SocketWriter()
    /// Whether the client connection uses neither TLS nor compression.
    var isPlain = true
    private var holdsRead = false
    private var isPumping = false

    /// The maximum number of input bytes to buffer while a request is in progress.
    static let maxBufferedBytes = 1 << 16
    /// The size in bytes above which a request is streamed instead of being buffered and parsed completely.
    static let streamingThreshold = 1 << 20

    init(
        id: UInt32,
        worker: RouterWorker,
        client: String,
        transport: ClientLogin.Transport
    ) {
        self.id = id
        self.worker = worker
        self.client = client
        let greeting = Greeting(
            version: worker.view.version,
            connection: id,
            scramble: Method.scramble(using: &worker.generator),
            capabilities: transport.offersTLS ? Capabilities.offered.union(.tls) : .offered,
            collation: worker.rules.greetingCollation
        )
        login = ClientLogin(greeting: greeting, transport: transport, passwords: worker.rules.passwords)
    }

    // MARK: The client's channel

    func handlerAdded(context: ChannelHandlerContext) {
        self.context = context
        if context.channel.isActive { greet() }
    }

    /// Ends the session. A connection accepted while the listener closes never receives `channelInactive`.
    func handlerRemoved(context: ChannelHandlerContext) { end() }

    func channelActive(context: ChannelHandlerContext) { greet() }

    private func greet() {
        worker.add(self)
        if phase == .queued { admit() }
    }

    /// Starts the login timeout, so that a silent client cannot occupy a connection slot indefinitely.
    func expectLogin() {
        loginWatch?.cancel()
        loginWatch = later(in: Self.loginTimeout) { session in
            guard session.phase == .login else { return }
            session.worker.counts.refused += 1
            session.drop()
        }
    }

    /// Runs `body` after a delay, unless the session has ended. The session is looked up by ID, because a weak
    /// reference would permanently slow down Swift's reference counting for it.
    @discardableResult
    func later(in delay: TimeAmount, _ body: @escaping (Session) -> Void) -> Scheduled<Void> {
        worker.loop.assumeIsolated().scheduleTask(in: delay) { [worker, id] in
            if let session = worker.sessions[id] { body(session) }
        }
    }

    /// Cancels the login timeout and releases the login slot, after the client has authenticated or disconnected.
    func settleLogin() {
        loginWatch?.cancel()
        loginWatch = nil
        if isUnauthenticated { worker.fleet.registry.releaseLoginSlot(client) }
        isUnauthenticated = false
        stopWaiting()
    }

    private func stopWaiting() {
        if isWaiting { worker.fleet.registry.waited(client) }
        isWaiting = false
    }

    static let loginTimeout = TimeAmount.seconds(10)

    /// Sends the server greeting, or queues the client if a connection limit is reached.
    private func admit() {
        guard phase == .queued else { return }
        let limits = worker.rules.settings.limits
        guard
            worker.fleet.registry.count <= limits.connections
                || worker.greeted < limits.connections / worker.fleet.workerCount
        else { return queue(limits.queue) }
        // Limit each client address to a quarter of the connections before authentication. Over that limit, retry
        // slowly, because the other connections may stay open until their logins time out.
        guard worker.fleet.registry.reserveLoginSlot(client, most: max(1, limits.connections / 4)) else {
            return queue(limits.queue, pause: .milliseconds(250))
        }
        stopWaiting()
        isUnauthenticated = true
        phase = .login
        expectLogin()
        worker.greeted += 1
        worker.counts.sessions += 1
        var buffer = ByteBuffer()
        login.greeting.write(to: &buffer)
        write(buffer)
        flush()
        readOn()
    }

    private func queue(_ timeout: Double, pause: TimeAmount = .milliseconds(25)) {
        if !isWaiting {
            isWaiting = worker.fleet.registry.waits(client, most: max(100, worker.rules.settings.limits.connections))
        }
        guard isWaiting, (NIODeadline.now() - arrived).nanoseconds < Int64(timeout * 1e9) else {
            worker.counts.refused += 1
            return fail(ErrorPacket(1040, "08004", "Too many connections"), sequence: 0)
        }
        later(in: pause) { $0.admit() }
    }

    func channelInactive(context: ChannelHandlerContext) { end() }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        if let answer = error as? ErrorPacket, phase != .over { return fail(answer) }
        end()
        context.close(promise: nil)
    }

    func read(context: ChannelHandlerContext) {
        if canRead { context.read() } else { holdsRead = true }
    }

    /// Whether to read more from the client. This applies backpressure when the input cannot be forwarded yet.
    private var canRead: Bool {
        guard phase != .queued else { return false }
        guard let job else { return true }
        if job.upload != nil {
            return job.isSent ? job.backend?.acceptsBytes ?? false : inbound.readableBytes < Self.maxBufferedBytes
        }
        return inbound.readableBytes < Self.maxBufferedBytes
    }

    func readOn() {
        guard holdsRead, canRead else { return }
        holdsRead = false
        context?.read()
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        var bytes = unwrapInboundIn(data)
        if inbound.readableBytes == 0 { inbound = bytes } else { inbound.writeBuffer(&bytes) }
        pump()
    }

    func channelWritabilityChanged(context: ChannelHandlerContext) {
        acceptsBytes = context.channel.isWritable
        guard acceptsBytes else { return }
        main?.resume()
        reader?.resume()
    }

    func write(_ bytes: ByteBuffer) { outlet.write(bytes, context) }

    func flush() { outlet.flush(context) }

    // MARK: Client requests

    /// Processes as much of the client's buffered input as is possible now.
    func pump() {
        guard !isPumping else { return }
        isPumping = true
        defer { isPumping = false }
        while phase != .over {
            if job != nil {
                guard passUpload() else { break }
                continue
            }
            guard takeNext() else { break }
        }
        if inbound.readableBytes == 0 { inbound = ByteBuffer() }
        flush()
        readOn()
    }

    private func takeNext() -> Bool {
        switch phase {
        case .login: takeLogin()
        case .serving: takeRequest()
        case .queued, .over: false
        }
    }

    private func takeLogin() -> Bool {
        guard let length = Packet.header(inbound, at: inbound.readerIndex)?.length else { return false }
        // No legitimate login packet exceeds 64 KiB.
        guard length <= 1 << 16 else {
            drop()
            return false
        }
        guard let packet = Packet.take(from: &inbound) else { return false }
        obey(login.received(packet.payload, sequence: packet.sequence))
        return true
    }

    private func takeRequest() -> Bool {
        guard let length = Packet.header(inbound, at: inbound.readerIndex)?.length else { return false }
        guard length > 0 else {
            drop()
            return false
        }
        let whole = Packet.headerSize + length
        if inbound.readableBytes >= whole, length < Packet.upperLimit {
            guard let request = inbound.readSlice(length: whole) else { return false }
            begin(request)
            return true
        }
        guard length > Self.streamingThreshold, inbound.readableBytes >= Self.maxBufferedBytes else { return false }
        guard let head = inbound.readSlice(length: min(whole, inbound.readableBytes)) else { return false }
        begin(head, rest: Upload(length: length, sent: head.readableBytes - Packet.headerSize))
        return true
    }

    /// Forwards the buffered part of a streamed request or file. Returns true if it made progress.
    private func passUpload() -> Bool {
        guard var upload = job?.upload, job?.isSent == true, let backend = job?.backend, backend.acceptsBytes else {
            return false
        }
        let count = upload.take(inbound)
        guard count > 0 || upload.isDone else { return false }
        if count > 0, let bytes = inbound.readSlice(length: count) {
            backend.send(bytes, form: nil, for: .nothing)
            backend.flush()
        }
        job?.upload = upload.isDone ? nil : upload
        if upload.isDone { uploaded(upload.kind, backend) }
        return true
    }

    private func uploaded(_ kind: Upload.Kind, _ backend: BackendConnection) {
        if kind == .file { backend.uploaded() }
        if kind == .request, job?.command?.reply == nil { finish() }
    }
}
