import NIOCore
import NIOSSL
import RouterProtocol

/// One client and its connections to members, all on one event loop.
///
/// What it decides is decided by pure values (`ClientLogin`, `Classifier`, `Route`, `ReplyTracker`); here it is done.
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
    /// From the login's end on, bytes travel compressed.
    var compresses = false
    var compression: Compression?
    var user: RouterSettings.User? { didSet { policy = user?.policy } }
    /// Its user's, apart: a look at the user copies all of it.
    private(set) var policy: RouterSettings.Policy?
    /// It counts among its user's sessions.
    var isAdmitted = false
    private let arrived = NIODeadline.now()
    /// Ends it when nobody logs in.
    private var loginWatch: Scheduled<Void>?
    /// It counts among those of its address that have not logged in.
    private var isStranger = false
    /// It counts among those of its address that wait for a greeting.
    private var isWaiting = false

    var state = SessionState()
    /// Where the session's state is at home: the writer, or by policy the local member.
    var main: BackendConnection?
    /// The member of the last main connection, which has all the session wrote.
    var home: Int?
    /// Where its reads go, when that is another.
    var reader: BackendConnection?
    /// Where the last statement ran.
    var last: ObjectIdentifier?
    var job: Job?
    var prepared: [UInt32: Prepared] = [:]
    var lastPrepared: UInt32 = 0
    /// The session's last write, by its worker's count.
    var written: UInt64 = 0
    /// The version of the state that a reader could not be given.
    var barred: Int?
    /// The row of its writes' marks, once it needed one.
    var markRow: UInt64?
    /// The members refuse marks of its user.
    var cannotMark = false
    /// A transaction was lost; the client hears of it with its next statement.
    var isTransactionBroken = false

    var context: ChannelHandlerContext?
    var inbound = ByteBuffer()
    /// Whether the client takes bytes.
    private(set) var takesBytes = true
    var outlet = Outlet()
    /// No handler stands between it and the socket.
    var isPlain = true
    private var holdsRead = false
    private var isPumping = false

    /// So many bytes of requests may lie here while another is under way.
    static let patience = 1 << 16
    /// A longer request is not held to be read whole.
    static let scanned = 1 << 20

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
            capabilities: transport.offersTLS ? Capabilities.offered.union(.tls) : .offered
        )
        login = ClientLogin(greeting: greeting, transport: transport, passwords: worker.rules.passwords)
    }

    // MARK: The client's channel

    func handlerAdded(context: ChannelHandlerContext) {
        self.context = context
        if context.channel.isActive { greet() }
    }

    /// A connection that was accepted as the listener closed is never active, so never inactive.
    func handlerRemoved(context: ChannelHandlerContext) { end() }

    func channelActive(context: ChannelHandlerContext) { greet() }

    private func greet() {
        worker.add(self)
        if phase == .queued { admit() }
    }

    /// A connection that says nothing takes another's place.
    func expectLogin() {
        loginWatch?.cancel()
        loginWatch = later(in: Self.loginPatience) { session in
            guard session.phase == .login else { return }
            session.worker.counts.refused += 1
            session.drop()
        }
    }

    /// Runs unless the session is over by then. It is found by its number: an object that ever had a weak reference counts all others the slow way.
    @discardableResult
    func later(in delay: TimeAmount, _ body: @escaping (Session) -> Void) -> Scheduled<Void> {
        worker.loop.assumeIsolated().scheduleTask(in: delay) { [worker, id] in
            if let session = worker.sessions[id] { body(session) }
        }
    }

    /// It has logged in, or is over.
    func settleLogin() {
        loginWatch?.cancel()
        loginWatch = nil
        if isStranger { worker.fleet.registry.knows(client) }
        isStranger = false
        stopWaiting()
    }

    private func stopWaiting() {
        if isWaiting { worker.fleet.registry.waited(client) }
        isWaiting = false
    }

    static let loginPatience = TimeAmount.seconds(10)

    /// Says hello, as soon as there is room.
    private func admit() {
        guard phase == .queued else { return }
        let limits = worker.rules.settings.limits
        guard
            worker.fleet.registry.count <= limits.connections
                || worker.greeted < limits.connections / worker.fleet.workerCount
        else { return queue(limits.queue) }
        // Those of its address that say nothing are in its way, and they have time: it asks less often.
        guard worker.fleet.registry.knocks(client, most: max(1, limits.connections / 4)) else {
            return queue(limits.queue, pause: .milliseconds(250))
        }
        stopWaiting()
        isStranger = true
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

    private func queue(_ patience: Double, pause: TimeAmount = .milliseconds(25)) {
        if !isWaiting {
            isWaiting = worker.fleet.registry.waits(client, most: max(100, worker.rules.settings.limits.connections))
        }
        guard isWaiting, (NIODeadline.now() - arrived).nanoseconds < Int64(patience * 1e9) else {
            worker.counts.refused += 1
            return fail(ErrorAnswer(1040, "08004", "Too many connections"), sequence: 0)
        }
        later(in: pause) { $0.admit() }
    }

    func channelInactive(context: ChannelHandlerContext) { end() }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        if let answer = error as? ErrorAnswer, phase != .over { return fail(answer) }
        end()
        context.close(promise: nil)
    }

    func read(context: ChannelHandlerContext) {
        if canRead { context.read() } else { holdsRead = true }
    }

    /// Not more is read than can be passed on.
    private var canRead: Bool {
        guard phase != .queued else { return false }
        guard let job else { return true }
        if job.upload != nil {
            return job.isSent ? job.backend?.takesBytes ?? false : inbound.readableBytes < Self.patience
        }
        return inbound.readableBytes < Self.patience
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
        takesBytes = context.channel.isWritable
        guard takesBytes else { return }
        main?.resume()
        reader?.resume()
    }

    func write(_ bytes: ByteBuffer) { outlet.write(bytes, context) }

    func flush() { outlet.flush(context) }

    // MARK: Its requests

    /// Takes from what the client sent as much as can be dealt with now.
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
        // Nobody's name is that long.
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
        if inbound.readableBytes >= whole, length < Packet.greatest {
            guard let request = inbound.readSlice(length: whole) else { return false }
            begin(request)
            return true
        }
        guard length > Self.scanned, inbound.readableBytes >= Self.patience else { return false }
        guard let head = inbound.readSlice(length: min(whole, inbound.readableBytes)) else { return false }
        begin(head, rest: Upload(length: length, sent: head.readableBytes - Packet.headerSize))
        return true
    }

    /// Passes on what of an upload is there; whether it went on.
    private func passUpload() -> Bool {
        guard var upload = job?.upload, job?.isSent == true, let backend = job?.backend, backend.takesBytes else {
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
