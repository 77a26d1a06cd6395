import NIOCore

/// A client's prepared statement. The client refers to it by an ID that the router assigned.
struct Prepared {
    /// The original `COM_STMT_PREPARE` request, kept to prepare the statement on other connections.
    let request: ByteBuffer
    let statement: Statement
    let parameters: Int
    /// The parameter types that the client last sent. The router repeats them on connections that lack them.
    var types: ByteBuffer?
    /// The connection that received `COM_STMT_SEND_LONG_DATA`. The statement must be executed there.
    var longDataConnection: ObjectIdentifier?
    var hasCursor = false

    /// Reads and rewrites `COM_STMT_EXECUTE` and related packets. Offsets include the packet header.
    enum Execution {
        static let numberAt = 5
        static let flagsAt = 9

        static func number(_ packet: ByteBuffer) -> UInt32? {
            packet.getInteger(at: packet.readerIndex + numberAt, endianness: .little)
        }

        static func setNumber(_ number: UInt32, _ packet: inout ByteBuffer) {
            packet.setInteger(number, at: packet.readerIndex + numberAt, endianness: .little)
        }

        static func wantsCursor(_ packet: ByteBuffer) -> Bool {
            packet.getInteger(at: packet.readerIndex + flagsAt, as: UInt8.self).map { $0 & 7 != 0 } ?? false
        }

        /// Returns the offset of the flag that says whether parameter types follow. Only statements with parameters
        /// have it.
        private static func mark(_ parameters: Int) -> Int { 14 + (parameters + 7) / 8 }

        /// Returns the parameter types in the packet, or nil if it has none or is truncated.
        static func types(_ packet: ByteBuffer, parameters: Int) -> ByteBuffer? {
            let at = packet.readerIndex + mark(parameters)
            guard parameters > 0, packet.getInteger(at: at, as: UInt8.self) == 1 else { return nil }
            return packet.getSlice(at: at + 1, length: 2 * parameters)
        }

        /// Returns the packet with parameter types inserted, or nil if it has some, is truncated or would become too
        /// long.
        static func adding(_ types: ByteBuffer, to packet: ByteBuffer, parameters: Int) -> ByteBuffer? {
            let mark = mark(parameters)
            let length = packet.readableBytes - Packet.headerSize + types.readableBytes
            guard packet.readableBytes > mark, length < Packet.upperLimit,
                packet.getInteger(at: packet.readerIndex + mark, as: UInt8.self) == 0,
                let head = packet.getSlice(at: packet.readerIndex, length: mark),
                let tail = packet.getSlice(
                    at: packet.readerIndex + mark + 1,
                    length: packet.readableBytes - mark - 1
                )
            else { return nil }
            var result = ByteBuffer()
            result.reserveCapacity(packet.readableBytes + types.readableBytes)
            result.writeImmutableBuffer(head)
            result.writeInteger(UInt8(1))
            result.writeImmutableBuffer(types)
            result.writeImmutableBuffer(tail)
            result.setInteger(UInt32(length), at: 0, endianness: .little)
            return result
        }
    }
}
