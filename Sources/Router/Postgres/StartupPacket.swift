import NIOCore

/// The first packet on a connection to PostgreSQL. Unlike later messages, it has no byte for its kind.
enum StartupPacket: Equatable {
    case tlsRequest
    case kerberosRequest
    /// A request to cancel the statement of the session that has this key.
    case cancel(key: [UInt8])
    /// A login, with the whole packet as the client has sent it.
    case login(user: String, packet: ByteBuffer)

    private static let cancelCode: Int32 = 80_877_102
    private static let tlsCode: Int32 = 80_877_103
    private static let kerberosCode: Int32 = 80_877_104
    private static let majorVersion: Int32 = 3
    /// The lengths that PostgreSQL accepts.
    private static let lengths: ClosedRange<Int32> = 8...10_000

    /// Removes the packet from a buffer, or returns nil if it has not arrived completely.
    static func read(from buffer: inout ByteBuffer) throws(PostgresRefusal) -> StartupPacket? {
        guard let length = buffer.getInteger(at: buffer.readerIndex, as: Int32.self) else { return nil }
        guard lengths.contains(length) else { throw .malformed }
        guard let packet = buffer.readSlice(length: Int(length)) else { return nil }
        var body = packet
        guard let (_, code) = body.readMultipleIntegers(as: (Int32, Int32).self) else { throw .malformed }
        switch code {
        case tlsCode: return .tlsRequest
        case kerberosCode: return .kerberosRequest
        case cancelCode: return .cancel(key: Array(body.readableBytesView))
        case _ where code >> 16 == majorVersion: return .login(user: try user(in: body), packet: packet)
        default: throw PostgresRefusal(code: "0A000", text: "unsupported frontend protocol")
        }
    }

    /// The server trusts the router's check of the password, so both must read the same user from the packet. A packet
    /// that names two users is refused.
    private static func user(in parameters: ByteBuffer) throws(PostgresRefusal) -> String {
        var rest = parameters
        var users: [String] = []
        while let name = rest.readNullTerminatedString(), !name.isEmpty {
            guard let value = rest.readNullTerminatedString() else { throw .malformed }
            if name == "user" { users.append(value) }
        }
        guard rest.readableBytes == 0, users.count == 1, users[0].utf8.allSatisfy({ $0 < 128 }) else {
            throw .malformed
        }
        return users[0]
    }

    static var tlsRequestBytes: ByteBuffer { packet(tlsCode, []) }

    static func cancelBytes(key: [UInt8]) -> ByteBuffer { packet(cancelCode, key) }

    static func loginBytes(_ parameters: KeyValuePairs<String, String>) -> ByteBuffer {
        let text = parameters.map { "\($0.key)\0\($0.value)\0" }.joined() + "\0"
        return packet(majorVersion << 16, Array(text.utf8))
    }

    private static func packet(_ code: Int32, _ body: [UInt8]) -> ByteBuffer {
        var packet = ByteBuffer()
        packet.writeMultipleIntegers(Int32(body.count + 8), code)
        packet.writeBytes(body)
        return packet
    }
}
