import NIOCore

/// Follows one session's messages, and decides which responses may hide a commit that the standbys do not have.
///
/// PostgreSQL stops waiting for its standbys when a commit is cancelled, and then reports success. It adds a warning,
/// unless the session has turned warnings off. A response is therefore in doubt after that warning, and after any
/// request to cancel. See docs/internals/postgres.md, "Cancelled commits".
struct CommitGuard {
    /// The last field of the warning, which names the function that has sent it.
    private static let warningEnd = Array("\0RSyncRepWaitForLSN\0\0".utf8)

    private var fromClient = MessageScanner()
    private var fromServer = MessageScanner()
    /// The client's messages that the server may end with ReadyForQuery. The login is the first. The count must never be
    /// too low, so it includes a Sync during a copy, to which the server responds only if the copy fails early.
    private var requests = 1
    private var responses = 0
    /// The requests that still await ReadyForQuery, without the Sync messages during a copy.
    private var pending = 1
    /// The Sync messages since the last statement, which the server ignores if that statement has begun a copy.
    private var recentSyncs = 0
    /// Whether a statement of the extended protocol still lacks the Sync that ends it.
    private var awaitsSync = false
    /// The number of the last response that is in doubt.
    private var lastInDoubt = 0
    private var isInTransaction = false
    /// The secret with which the client cancels its statements.
    private(set) var key: [UInt8]?
    private(set) var isCancelling = false

    /// Whether the session can be closed without interrupting a statement or a transaction.
    var isIdle: Bool { pending == 0 && !awaitsSync && !isInTransaction }

    mutating func readFromClient(_ bytes: ByteBuffer) {
        typealias Kind = PostgresMessage.Kind
        var rest = bytes
        while let kind = fromClient.nextMessage(in: &rest, keepsEnd: { _ in false }) {
            switch kind {
            case Kind.query, Kind.sync, Kind.functionCall:
                requests += 1
                pending += 1
                recentSyncs = kind == Kind.sync ? recentSyncs + 1 : 0
                awaitsSync = false
            case Kind.execute:
                recentSyncs = 0
                awaitsSync = true
            case Kind.copyData, Kind.copyDone, Kind.copyFail:
                guard recentSyncs > 0 else { continue }
                pending = max(0, pending - recentSyncs)
                recentSyncs = 0
                awaitsSync = true
            default: break
            }
        }
    }

    /// - Returns: whether the client may get these bytes only once the standbys have confirmed all earlier commits.
    mutating func readFromServer(_ bytes: ByteBuffer) -> Bool {
        typealias Kind = PostgresMessage.Kind
        var isInDoubt = isCancelling || responses < lastInDoubt
        var rest = bytes
        while let kind = fromServer.nextMessage(
            in: &rest,
            keepsEnd: { $0 == Kind.ready || $0 == Kind.notice || $0 == Kind.backendKey }
        ) {
            switch kind {
            case Kind.ready:
                responses += 1
                pending = max(0, pending - 1)
                isInTransaction = fromServer.end.last != UInt8(ascii: "I")
            case Kind.backendKey: key = fromServer.end
            case Kind.notice where fromServer.end.suffix(Self.warningEnd.count).elementsEqual(Self.warningEnd):
                lastInDoubt = max(lastInDoubt, responses + 1)
                isInDoubt = true
            default: break
            }
        }
        return isInDoubt
    }

    mutating func beginCancel() { isCancelling = true }

    /// Notes that the server has signalled the session. The signal can hit any request so far, including one whose
    /// Sync message the client has yet to send.
    mutating func endCancel() {
        isCancelling = false
        lastInDoubt = max(lastInDoubt, requests + 1)
    }
}

/// Finds the ends of messages in a stream that arrives in arbitrary pieces, without collecting their bodies.
struct MessageScanner {
    /// Enough for the longest key of a session.
    private static let longestEnd = 260
    private static let headerLength = 5

    private var kind: UInt8 = 0
    private var headerBytes = 0
    /// The missing bytes of the body. While the header is incomplete, it collects the message's length.
    private var remaining = 0
    /// The last bytes of the latest message, if the caller has asked to keep them.
    private(set) var end: [UInt8] = []

    /// Consumes bytes up to the end of a message, and returns its kind. Returns nil if the bytes end before that.
    mutating func nextMessage(in bytes: inout ByteBuffer, keepsEnd: (UInt8) -> Bool) -> UInt8? {
        guard readHeader(from: &bytes) else { return nil }
        let count = min(remaining, bytes.readableBytes)
        if keepsEnd(kind) {
            end += bytes.readableBytesView.prefix(count).suffix(Self.longestEnd)
            end.removeFirst(max(0, end.count - Self.longestEnd))
        }
        bytes.moveReaderIndex(forwardBy: count)
        remaining -= count
        guard remaining == 0 else { return nil }
        headerBytes = 0
        return kind
    }

    private mutating func readHeader(from bytes: inout ByteBuffer) -> Bool {
        while headerBytes < Self.headerLength {
            guard let byte = bytes.readInteger(as: UInt8.self) else { return false }
            if headerBytes == 0 { kind = byte } else { remaining = remaining << 8 | Int(byte) }
            headerBytes += 1
            guard headerBytes == Self.headerLength else { continue }
            // The length counts itself.
            remaining = max(0, remaining - 4)
            end.removeAll(keepingCapacity: true)
        }
        return true
    }
}
