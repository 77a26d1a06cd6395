import NIOCore

/// The framing of the MySQL protocol: three bytes of length, one byte of sequence number, and the payload. A payload of
/// the maximum length continues in the next packet.
enum Packet {
    static let headerSize = 4
    static let upperLimit = 0xFF_FFFF

    struct Header {
        var length: Int
        var sequence: UInt8
    }

    /// Reads the packet header at `index`. Returns nil if the header is incomplete.
    @inline(__always)
    static func header(_ buffer: ByteBuffer, at index: Int) -> Header? {
        guard let word = buffer.getInteger(at: index, endianness: .little, as: UInt32.self) else { return nil }
        return Header(length: Int(word & 0xFF_FFFF), sequence: UInt8(truncatingIfNeeded: word >> 24))
    }

    struct Received {
        var sequence: UInt8
        var payload: ByteBuffer
    }

    /// Removes the first packet from the buffer. Returns nil if it is incomplete.
    static func take(from buffer: inout ByteBuffer) -> Received? {
        guard let header = header(buffer, at: buffer.readerIndex),
            buffer.readableBytes >= headerSize + header.length
        else { return nil }
        buffer.moveReaderIndex(forwardBy: headerSize)
        return buffer.readSlice(length: header.length).map { Received(sequence: header.sequence, payload: $0) }
    }
}

extension ByteBuffer {
    /// Writes a packet whose payload the closure produces. The payload must be shorter than the maximum packet length.
    mutating func writePacket(_ sequence: UInt8, _ payload: (inout ByteBuffer) -> Void) {
        let start = writerIndex
        writeInteger(UInt32(0))
        payload(&self)
        let length = writerIndex - start - Packet.headerSize
        setInteger(UInt32(length) | UInt32(sequence) << 24, at: start, endianness: .little)
    }
}
