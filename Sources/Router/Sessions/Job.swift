import NIOCore

/// What a client asked and has not been answered yet; a session has one at a time.
final class Job {
    enum Kind: Equatable {
        /// The login's end: the answer owed has this sequence.
        case enter(sequence: UInt8)
        case command(Command)
    }

    /// How far it is.
    enum Phase {
        /// Nothing of it has gone to a member: it looks for one, or for its connection to be brought up to date.
        case looking
        /// The member of a connection was asked to say when it has all that was written before.
        case probing(ObjectIdentifier)
        /// Its statement is being prepared again on a connection.
        case preparing(ObjectIdentifier)
        /// A member has it, or a part of it.
        case sent
        /// The client has seen a part of the answer.
        case answering
    }

    let kind: Kind
    var phase = Phase.looking
    /// The packets as the client sent them, of a long request its beginning.
    var request: ByteBuffer
    var statement: Statement
    var route: Route
    let started = NIODeadline.now()
    var attempts = 0
    var refusedLogins = 0
    var backend: BackendConnection?
    /// A transaction was open when it began.
    var wasOpen = false
    /// What the client still sends: the rest of a long request, or a file.
    var upload: Upload?
    /// The client's number of the prepared statement it is about.
    var number: UInt32?
    /// The member that is known to have all that was written before.
    var currentMember: Int?
    /// The member that did not catch up in time when it was last asked to.
    var lateMember: Int?
    /// The reader could not take it, so it stays on the main connection.
    private(set) var hasFailedOnReader = false
    /// It is among the ``WaitingReads``.
    var comparesPositions = false
    /// The member and the cause of the last connection that failed.
    var connectionFailure: String?
    /// Nothing more of the request can be had again.
    var isLong = false
    /// No member can take it yet, and its time to wait runs.
    var isWaiting = false
    /// It takes a mark along.
    var marked: MarkedWrite?

    init(
        kind: Kind,
        request: ByteBuffer = ByteBuffer(),
        statement: Statement = Statement(),
        route: Route = .main
    ) {
        self.kind = kind
        self.request = request
        self.statement = statement
        self.route = route
    }

    var isSent: Bool {
        switch phase {
        case .sent, .answering: true
        case .looking, .probing, .preparing: false
        }
    }

    var hasAnswered: Bool { if case .answering = phase { true } else { false } }

    func isProbing(_ backend: BackendConnection) -> Bool {
        if case .probing(let asked) = phase { asked == ObjectIdentifier(backend) } else { false }
    }

    func isPreparing(on backend: BackendConnection) -> Bool {
        if case .preparing(let place) = phase { place == ObjectIdentifier(backend) } else { false }
    }

    var command: Command? { if case .command(let command) = kind { command } else { nil } }

    func leaveReader() {
        route = .main
        hasFailedOnReader = true
    }

    var hasStatement: Bool { command == .query || command == .execute || command == .prepare }

    /// A transaction that the client must not notice is around it.
    var isInOurTransaction: Bool { marked.map { $0.kind == .alone && !$0.isBare } ?? false }

    /// Whether there may be something new for all to read when it is over.
    var mayWrite: Bool {
        guard wasOpen || command == .query || command == .execute || command == .bulkExecute else { return false }
        switch statement.kind {
        case .read, .setting, .beginReadOnly, .rollback, .kill: return wasOpen && statement.kind != .rollback
        default: return true
        }
    }

    /// The collation that its text names, as `SET NAMES utf8mb4 COLLATE utf8mb4_bin` does.
    var collation: String? {
        guard command == .query, statement.kind == .setting else { return nil }
        let length = request.readableBytes - Packet.headerSize - 1
        return request.getSlice(at: request.readerIndex + Packet.headerSize + 1, length: length)
            .flatMap(Lexer.collation)
    }

    /// Whether it can be asked again though a member may have done it.
    var isHarmless: Bool {
        switch kind {
        case .enter: true
        case .command(.query), .command(.execute): [.read, .begin, .beginReadOnly].contains(statement.kind)
        case .command(.initDatabase), .command(.prepare), .command(.fieldList), .command(.statistics),
            .command(.processInfo), .command(.resetStatement):
            true
        default: false
        }
    }
}

/// Finds the end of what a client sends piecemeal, without holding it. Pure.
struct Upload: Sendable, Equatable {
    enum Kind: Sendable, Equatable {
        /// Packets of one request; the first that is not full is the last.
        case request
        /// Packets of a file; an empty one is the last.
        case file
    }

    let kind: Kind
    private var remaining = 0
    private var isLast = false
    private(set) var isDone = false

    init(_ kind: Kind) { self.kind = kind }

    /// A request of whose first packet so many bytes were sent already.
    init(length: Int, sent: Int) {
        kind = .request
        remaining = length - sent
        isLast = length < Packet.greatest
        isDone = remaining == 0 && isLast
    }

    /// How many of the bytes belong to it.
    mutating func take(_ buffer: ByteBuffer) -> Int {
        var index = buffer.readerIndex
        let end = buffer.writerIndex
        while !isDone {
            if remaining > 0 {
                let passed = min(remaining, end - index)
                guard passed > 0 else { break }
                remaining -= passed
                index += passed
                isDone = remaining == 0 && isLast
                continue
            }
            guard let length = Packet.header(buffer, at: index)?.length else { break }
            index += Packet.headerSize
            remaining = length
            isLast = kind == .request ? length < Packet.greatest : length == 0
            isDone = remaining == 0 && isLast
        }
        return index - buffer.readerIndex
    }
}
