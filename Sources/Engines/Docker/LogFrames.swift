import NIOCore

extension Docker {
    /// Splits Docker's log stream into frames. Each has an 8-byte header with the stream number and payload length. A
    /// container with a TTY has a single stream without headers, which is split into lines.
    struct LogFrames {
        struct Frame: Equatable {
            var isError: Bool
            var bytes: ByteBuffer
        }

        /// Docker stores a longer line in parts of this size. Each has the line's timestamp, and the last its newline.
        static let partSize = 16 << 10
        /// An unfinished line is passed on when it exceeds this many bytes, so that it cannot fill the memory.
        static let longestLine = 1 << 18

        let isMultiplexed: Bool
        private var pending = ByteBuffer()
        /// The parts so far of an unfinished line, by whether it is on standard error.
        private var unfinished: [Bool: Frame] = [:]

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
            isMultiplexed ? nextJoinedFrame() : nextLine()
        }

        /// Returns an unterminated last line after the stream has ended.
        mutating func rest() -> Frame? {
            if let frame = unfinished.popFirst()?.value { return frame }
            guard !isMultiplexed, pending.readableBytes > 0 else { return nil }
            defer { pending.clear() }
            return Frame(isError: false, bytes: pending)
        }

        private mutating func nextJoinedFrame() -> Frame? {
            while var frame = nextFrame() {
                let isPart = frame.bytes.readableBytes > Self.partSize && frame.bytes.readableBytesView.last != 0x0a
                if !unfinished.isEmpty, var start = unfinished.removeValue(forKey: frame.isError) {
                    start.bytes.writeImmutableBuffer(frame.bytes)
                    frame = start
                }
                guard isPart, frame.bytes.readableBytes <= Self.longestLine else { return frame }
                unfinished[frame.isError] = frame
            }
            return nil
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
