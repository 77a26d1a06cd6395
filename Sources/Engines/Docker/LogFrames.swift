import NIOCore

extension Docker {
    /// Splits Docker's log stream into frames. Each has an 8-byte header with the stream number and payload length. A
    /// container with a TTY has a single stream without headers, which is split into lines.
    struct LogFrames {
        struct Frame: Equatable {
            var isError: Bool
            var bytes: ByteBuffer
        }

        /// A TTY's unfinished line is passed on when it exceeds this many bytes, so that it cannot fill the memory.
        static let longestLine = 1 << 18

        let isMultiplexed: Bool
        private var pending = ByteBuffer()

        init(isMultiplexed: Bool) {
            self.isMultiplexed = isMultiplexed
        }

        mutating func feed(_ chunk: ByteBuffer) {
            pending.discardReadBytes()
            var chunk = chunk
            pending.writeBuffer(&chunk)
        }

        /// Returns the next complete frame, or nil if more input is needed.
        mutating func next() -> Frame? {
            isMultiplexed ? nextFrame() : nextLine()
        }

        /// Returns the unterminated last line of a TTY stream after the stream has ended.
        mutating func rest() -> Frame? {
            guard !isMultiplexed, pending.readableBytes > 0 else { return nil }
            defer { pending.clear() }
            return Frame(isError: false, bytes: pending)
        }

        private mutating func nextFrame() -> Frame? {
            let start = pending.readerIndex
            guard let kind: UInt8 = pending.getInteger(at: start),
                let length: UInt32 = pending.getInteger(at: start + 4),
                pending.readableBytes >= 8 + Int(length)
            else { return nil }
            pending.moveReaderIndex(forwardBy: 8)
            guard let bytes = pending.readSlice(length: Int(length)) else { return nil }
            return Frame(isError: kind == 2, bytes: bytes)
        }

        private mutating func nextLine() -> Frame? {
            guard let end = pending.readableBytesView.firstIndex(of: UInt8(ascii: "\n")),
                let bytes = pending.readSlice(length: end + 1 - pending.readerIndex)
            else { return nextPart() }
            return Frame(isError: false, bytes: bytes)
        }

        /// Returns the beginning of an overlong line. The rest of that line gets the same timestamp.
        private mutating func nextPart() -> Frame? {
            guard pending.readableBytes > Self.longestLine else { return nil }
            let part: ByteBuffer = pending
            var stamp: [UInt8] = []
            for byte in part.readableBytesView {
                if byte == 0x20 || stamp.count == 40 { break }
                stamp.append(byte)
            }
            stamp.append(0x20)
            pending = ByteBuffer(bytes: stamp)
            return Frame(isError: false, bytes: part)
        }
    }
}
