import NIOCore

/// Parses the server's response to one command just enough to find its control packets and its end.
///
/// It buffers no rows, does no I/O and accepts any input without trapping.
struct ReplyTracker: Sendable {
    enum Form: Sendable, Equatable {
        /// An OK or ERR packet, or any number of result sets, as for a query.
        case results
        /// The response to a statement that requested a cursor. If one was opened, no rows follow. This needs its own
        /// case because cursors inside a procedure set the same status flag, but rows do follow then.
        case opening
        /// A prepared statement's ID, followed by its parameter and column definitions.
        case prepared
        /// Column definitions or rows, up to an EOF packet.
        case rows
        /// One packet of text.
        case line
    }

    enum Step: Sendable, Equatable {
        /// This many bytes belong to the response and can be forwarded without inspection.
        case pass(Int)
        /// This many bytes form one complete control packet, such as OK or ERR.
        case packet(Int, Meaning)
        /// More input is needed to parse the next packet.
        case wait
        /// The input violates the protocol.
        case broken
    }

    enum Meaning: Sendable, Equatable {
        case ok, end, error, progress
        /// The server requests a file for `LOAD DATA LOCAL`.
        case upload
        /// The response to `COM_STMT_PREPARE`, with the statement's ID.
        case prepared
        case columns
    }

    private enum Phase: Equatable {
        case first
        case columns(Int)
        case columnsEnd
        case rows
        case definitions(parameters: Int, columns: Int)
        case upload
        case done
    }

    let form: Form
    let isEOFDeprecated: Bool
    private var phase: Phase
    /// The number of bytes left in the packet that is being passed through.
    private var remaining = 0
    /// Whether the previous packet had the maximum length, so that the next one continues its payload.
    private var isContinued = false
    /// The sequence number of the last packet.
    private(set) var sequence: UInt8 = 0

    /// The size limit for a control packet such as OK or ERR, in bytes.
    static let maxControlPacketSize = 1 << 20

    init(_ form: Form, isEOFDeprecated: Bool) {
        self.form = form
        self.isEOFDeprecated = isEOFDeprecated
        phase = form == .rows ? .rows : .first
    }

    var isDone: Bool { phase == .done && isAtBoundary }
    private var hasResults: Bool { form == .results || form == .opening }
    var isUploading: Bool { phase == .upload }
    /// Whether the stream is between packets, where the router can insert an error packet.
    var isAtBoundary: Bool { remaining == 0 && !isContinued }

    /// Parses the buffer from index `start` and returns what to do with the next bytes.
    mutating func next(_ buffer: ByteBuffer, at start: Int) -> Step {
        let (taken, step) = run(buffer.readableBytesUInt8Span, from: start - buffer.readerIndex)
        if let step { return step }
        return rest(buffer, start, start + taken)
    }

    /// The server status from the last OK or EOF packet.
    private(set) var status: StatusFlags = []

    /// The fast path, which parses common packets in place. It leaves all others to ``rest(_:_:_:)``.
    private mutating func run(_ bytes: Span<UInt8>, from start: Int) -> (taken: Int, step: Step?) {
        var index = start
        let end = bytes.count
        while index < end, !isContinued {
            if remaining > 0 {
                let passed = min(remaining, end - index)
                remaining -= passed
                index += passed
                continue
            }
            guard end - index > Packet.headerSize else { break }
            let length = Int(bytes[index]) | Int(bytes[index + 1]) << 8 | Int(bytes[index + 2]) << 16
            let first = bytes[index + Packet.headerSize]
            guard length > 0, length < Packet.upperLimit else { break }
            switch phase {
            case .columns(let left):
                phase = left > 1 ? .columns(left - 1) : isEOFDeprecated ? .rows : .columnsEnd
            case .rows where first < 0xFE: break
            case .rows where first == 0xFE && length == 5 && !isEOFDeprecated && form == .results,
                .columnsEnd where first == 0xFE && length == 5 && form == .results:
                guard end - index >= Packet.headerSize + 5 else { return (index - start, nil) }
                if index > start { return (0, .pass(index - start)) }
                sequence = bytes[index + 3]
                status = StatusFlags(rawValue: UInt16(bytes[index + 7]) | UInt16(bytes[index + 8]) << 8)
                if phase == .columnsEnd { phase = .rows } else { _ = over(status, .end) }
                return (0, .packet(Packet.headerSize + 5, .end))
            case .first where length == 1 && first > 0 && first < 0xFB && hasResults:
                if index > start { return (0, .pass(index - start)) }
                sequence = bytes[index + 3]
                phase = .columns(Int(first))
                return (0, .packet(Packet.headerSize + 1, .columns))
            default: return (index - start, nil)
            }
            sequence = bytes[index + 3]
            remaining = length
            index += Packet.headerSize
        }
        return (index - start, nil)
    }

    private mutating func rest(_ buffer: ByteBuffer, _ start: Int, _ from: Int) -> Step {
        var index = from
        let end = buffer.writerIndex
        while index < end {
            if remaining > 0 {
                let passed = min(remaining, end - index)
                remaining -= passed
                index += passed
                continue
            }
            if phase == .upload || phase == .done && !isContinued { break }
            guard let header = Packet.header(buffer, at: index) else { break }
            guard isContinued || isPassing(buffer, index, header.length) else {
                return meaning(buffer, index, header.length, start)
            }
            // Do not wait for a first payload byte here, because a continuation packet may be empty.
            self.sequence = header.sequence
            if !isContinued { passed() }
            isContinued = header.length == Packet.upperLimit
            remaining = header.length
            index += Packet.headerSize
        }
        return index > start ? .pass(index - start) : .wait
    }

    /// Whether the packet is a row or definition, which can be forwarded without inspection.
    private func isPassing(_ buffer: ByteBuffer, _ index: Int, _ length: Int) -> Bool {
        switch phase {
        case .columns, .definitions: return !isEndOfDefinitions
        case .rows:
            guard length > 0, let first: UInt8 = buffer.getInteger(at: index + Packet.headerSize) else { return false }
            return first != 0xFF && !(first == 0xFE && length < Packet.upperLimit && (isEOFDeprecated || length < 9))
        default: return false
        }
    }

    private var isEndOfDefinitions: Bool {
        if case .definitions(let parameters, let columns) = phase {
            return parameters == Self.end || parameters == Self.none && columns == Self.end
        }
        return false
    }

    private static let end = -1
    private static let none = -2

    private mutating func passed() {
        switch phase {
        case .columns(1): phase = isEOFDeprecated ? .rows : .columnsEnd
        case .columns(let left): phase = .columns(left - 1)
        case .definitions(let parameters, let columns) where parameters > 0:
            settle(parameters == 1 ? afterDefinitions : parameters - 1, columns)
        case .definitions(let parameters, let columns) where columns > 0:
            settle(parameters, columns == 1 ? afterDefinitions : columns - 1)
        default: break
        }
    }

    private var afterDefinitions: Int { isEOFDeprecated ? Self.none : Self.end }

    private mutating func settle(_ parameters: Int, _ columns: Int) {
        let isOver = parameters == Self.none && columns == Self.none
        phase = isOver ? .done : .definitions(parameters: parameters, columns: columns)
    }

    /// Parses a control packet, or returns `.wait` if it is incomplete.
    private mutating func meaning(_ buffer: ByteBuffer, _ index: Int, _ length: Int, _ start: Int) -> Step {
        // First report the pass-through bytes that precede this packet.
        if index > start { return .pass(index - start) }
        guard length == 0 || buffer.writerIndex > index + Packet.headerSize else { return .wait }
        guard length > 0 || form == .line, length < Self.maxControlPacketSize else {
            return length == 0 ? .broken : long(buffer, index, length)
        }
        guard let payload = buffer.getSlice(at: index + Packet.headerSize, length: length) else { return .wait }
        sequence = buffer.getInteger(at: index + 3) ?? 0
        let size = Packet.headerSize + length
        if form == .line {
            phase = .done
            return .packet(size, payload.firstByte == 0xFF ? .error : .ok)
        }
        return interpret(payload).map { .packet(size, $0) } ?? .broken
    }

    /// Passes through a row that starts with the EOF marker byte but is too long to be an EOF packet.
    private mutating func long(_ buffer: ByteBuffer, _ index: Int, _ length: Int) -> Step {
        guard phase == .rows, let first: UInt8 = buffer.getInteger(at: index + Packet.headerSize), first != 0xFF else {
            return .broken
        }
        isContinued = length == Packet.upperLimit
        remaining = length
        sequence = buffer.getInteger(at: index + 3) ?? 0
        remaining -= min(remaining, buffer.writerIndex - index - Packet.headerSize)
        return .pass(min(Packet.headerSize + length, buffer.writerIndex - index))
    }

    private mutating func interpret(_ payload: ByteBuffer) -> Meaning? {
        switch phase {
        case .first: first(payload)
        case .columnsEnd, .rows: end(payload)
        case .definitions(let parameters, let columns): endOfDefinitions(payload, parameters, columns)
        default: nil
        }
    }

    private mutating func first(_ payload: ByteBuffer) -> Meaning? {
        switch payload.firstByte {
        case 0xFF: return failure(payload)
        case 0x00 where form == .prepared: return prepared(payload)
        case 0x00: return OKPacket(payload: payload, isTracked: false).map { over($0.status, .ok) }
        case 0xFE where payload.readableBytes < 9: return EOFPacket(payload: payload).map { over($0.status, .end) }
        case 0xFB:
            phase = .upload
            return .upload
        default:
            var fields = Fields(payload)
            guard hasResults, let count = fields.length(), count > 0, count <= 0xFFFF else { return nil }
            phase = .columns(Int(count))
            return .columns
        }
    }

    private mutating func prepared(_ payload: ByteBuffer) -> Meaning? {
        guard let numbers = PrepareOKPacket(payload: payload) else { return nil }
        settle(
            numbers.parameters > 0 ? numbers.parameters : Self.none,
            numbers.columns > 0 ? numbers.columns : Self.none
        )
        return .prepared
    }

    private mutating func end(_ payload: ByteBuffer) -> Meaning? {
        switch payload.firstByte {
        case 0xFF: return failure(payload)
        case 0xFE where isEOFDeprecated && phase == .rows && payload.readableBytes >= 7:
            return OKPacket(payload: payload, isTracked: false).map { over($0.status, .ok) }
        case 0xFE where payload.readableBytes < 9:
            guard let answer = EOFPacket(payload: payload) else { return nil }
            let isOpen = form == .opening && answer.status.contains(.cursorExists)
            guard phase == .columnsEnd, !isOpen else { return over(answer.status, .end) }
            status = answer.status
            phase = .rows
            return .end
        default: return nil
        }
    }

    private mutating func endOfDefinitions(_ payload: ByteBuffer, _ parameters: Int, _ columns: Int) -> Meaning? {
        guard payload.firstByte == 0xFE, let packet = EOFPacket(payload: payload) else { return nil }
        status = packet.status
        if parameters == Self.end { settle(Self.none, columns) } else { settle(parameters, Self.none) }
        return .end
    }

    private mutating func over(_ status: StatusFlags, _ meaning: Meaning) -> Meaning {
        self.status = status
        phase = status.contains(.moreResults) && hasResults ? .first : .done
        return meaning
    }

    private mutating func failure(_ payload: ByteBuffer) -> Meaning? {
        guard let error = ErrorPacket(payload: payload) else { return nil }
        if error.isProgress { return .progress }
        phase = .done
        return .error
    }

    /// Records that the file for `LOAD DATA LOCAL` has been sent, so that an OK or ERR packet is expected next.
    mutating func uploaded() { phase = .first }
}

/// The first packet of a successful response to `COM_STMT_PREPARE`.
struct PrepareOKPacket: Sendable, Equatable {
    var statement: UInt32
    var columns: Int
    var parameters: Int

    init?(payload: ByteBuffer) {
        var fields = Fields(payload)
        guard let first: UInt8 = fields.integer(), first == 0, let statement: UInt32 = fields.integer(),
            let columns: UInt16 = fields.integer(), let parameters: UInt16 = fields.integer()
        else { return nil }
        self.statement = statement
        self.columns = Int(columns)
        self.parameters = Int(parameters)
    }
}

extension ByteBuffer {
    var firstByte: UInt8? { getInteger(at: readerIndex) }
}
