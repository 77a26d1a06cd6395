import CZlib
import NIOCore

/// Decompresses a client's frames incrementally, without buffering a whole frame. Malformed input never traps.
struct Unpacker: ~Copyable {
    enum Step: Equatable {
        /// The next decompressed bytes of the packet stream.
        case piece(ByteBuffer)
        /// More input is needed.
        case wait
        /// The input violates the protocol.
        case broken
    }

    /// The sequence number that follows the last received frame's.
    private(set) var sequence: UInt8 = 0

    private var input = ByteBuffer()
    /// The number of input bytes left in the current frame.
    private var length = 0
    /// The number of decompressed bytes still expected from the current frame, or nil if it is not compressed.
    private var unpacked: Int?
    private var isBroken = false
    private var inflater = Inflater()

    mutating func take(_ bytes: ByteBuffer) {
        if input.readableBytes == 0 { input = bytes } else { input.writeImmutableBuffer(bytes) }
    }

    mutating func next() -> Step {
        while !isBroken {
            if let left = unpacked {
                if let step = inflate(left) { return step }
            } else if length > 0 {
                guard let piece = input.readSlice(length: min(length, input.readableBytes)), piece.readableBytes > 0
                else { return .wait }
                length -= piece.readableBytes
                return .piece(piece)
            } else if !begin() {
                return .wait
            }
        }
        return .broken
    }

    private mutating func begin() -> Bool {
        guard let header = CompressedFrame.header(input) else { return false }
        input.moveReaderIndex(forwardBy: CompressedFrame.headerSize)
        length = header.length
        unpacked = header.unpacked
        sequence = header.sequence &+ 1
        if unpacked != nil, !inflater.begin() { isBroken = true }
        return true
    }

    /// Decompresses the next part of a frame. Returns nil if there is no output, such as at its end or after an error.
    private mutating func inflate(_ left: Int) -> Step? {
        let there = min(length, input.readableBytes)
        guard let source = input.getSlice(at: input.readerIndex, length: there) else { return .wait }
        // Allow one extra byte of output, to detect a frame that is longer than its header declares.
        let room = min(left + 1, CompressedFrame.maxChunkSize)
        let output = inflater.next(source, room: room)
        input.moveReaderIndex(forwardBy: output.taken)
        length -= output.taken
        let isTooMuch = output.piece.readableBytes > left
        unpacked = left - output.piece.readableBytes
        switch output.state {
        case .ended where length == 0 && unpacked == 0: unpacked = nil
        case .open where !isTooMuch && (length > 0 || output.piece.readableBytes == room): break
        default:
            isBroken = true
            return nil
        }
        if output.piece.readableBytes > 0 { return .piece(output.piece) }
        return output.state == .open && output.taken == 0 ? .wait : nil
    }
}

/// Owns a zlib stream, which needs a stable memory address.
@safe
private struct Inflater: ~Copyable {
    enum State { case open, ended, broken }

    private let stream = UnsafeMutablePointer<z_stream>.allocate(capacity: 1)
    private var isMade = false

    init() { unsafe stream.initialize(to: z_stream()) }

    deinit {
        if isMade { _ = unsafe inflateEnd(stream) }
        unsafe stream.deallocate()
    }

    /// Initialises or resets zlib for a new frame. Returns false on failure.
    mutating func begin() -> Bool {
        if isMade { return unsafe inflateReset(stream) == Z_OK }
        isMade = unsafe inflateInit_(stream, ZLIB_VERSION, Int32(MemoryLayout<z_stream>.size)) == Z_OK
        return isMade
    }

    struct Output {
        var piece: ByteBuffer
        var taken: Int
        var state: State
    }

    /// Decompresses up to `room` bytes, and returns them with the number of input bytes consumed.
    func next(_ source: ByteBuffer, room: Int) -> Output {
        var piece = ByteBuffer()
        var taken = 0
        var status = Z_OK
        _ = unsafe source.withUnsafeReadableBytes { from in
            _ = unsafe piece.writeWithUnsafeMutableBytes(minimumWritableBytes: room) { to in
                unsafe stream.pointee.next_in = from.bindMemory(to: Bytef.self).baseAddress
                unsafe stream.pointee.avail_in = UInt32(from.count)
                unsafe stream.pointee.next_out = to.bindMemory(to: Bytef.self).baseAddress
                unsafe stream.pointee.avail_out = UInt32(room)
                status = unsafe CZlib.inflate(stream, Z_SYNC_FLUSH)
                taken = from.count - Int(unsafe stream.pointee.avail_in)
                return room - Int(unsafe stream.pointee.avail_out)
            }
        }
        switch status {
        case Z_STREAM_END: return Output(piece: piece, taken: taken, state: .ended)
        // `Z_BUF_ERROR` only means that zlib needs more input.
        case Z_OK, Z_BUF_ERROR: return Output(piece: piece, taken: taken, state: .open)
        default: return Output(piece: piece, taken: taken, state: .broken)
        }
    }
}
