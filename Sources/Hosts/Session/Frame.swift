import Estate
import FoundationEssentials
import Planning

/// The wire format of session messages: a four-byte big-endian length, followed by that many bytes of JSON.
///
/// A chunk of an agent's response is the exception, because a log can have gigabytes of them. Its frame has a zero
/// byte, the request's number in four bytes, and the text itself.
package enum Frame {
    /// The maximum frame size in bytes. A larger length means that the stream is corrupt.
    package static let longest = 256 << 20
    private static let chunkHeadLength = 5

    package static func encode(_ message: some Encodable) throws -> [UInt8] {
        let encoder = JSONEncoder()
        // Only this encoder may include secrets, because its output goes straight to the host.
        if let key = CodingUserInfoKey.deliversSecrets { encoder.userInfo[key] = true }
        let body = Array(try encoder.encode(message))
        return bigEndian(body.count) + body
    }

    package static func encodeReply(_ reply: Numbered<SessionReply>) throws -> [UInt8] {
        guard case .chunk(let text) = reply.message else { return try encode(reply) }
        var frame: [UInt8] = bigEndian(chunkHeadLength + text.utf8.count)
        frame.append(0)
        frame.append(contentsOf: bigEndian(reply.number))
        frame.append(contentsOf: text.utf8)
        return frame
    }

    package static func decodeReply(_ body: [UInt8]) throws -> Numbered<SessionReply> {
        guard body.count >= chunkHeadLength, body[0] == 0 else { return try decode(body) }
        var number = 0
        for byte in body[1..<chunkHeadLength] { number = number << 8 | Int(byte) }
        let text = String(decoding: body[chunkHeadLength...], as: UTF8.self)
        return Numbered<SessionReply>(number, SessionReply.chunk(text))
    }

    private static func bigEndian(_ number: Int) -> [UInt8] {
        let shifts: [Int] = [24, 16, 8, 0]
        return shifts.map { UInt8(truncatingIfNeeded: number >> $0) }
    }

    package static func length(_ head: some Sequence<UInt8>) throws -> Int {
        let length = head.reduce(0) { $0 << 8 | Int($1) }
        guard length <= longest else {
            throw Failure(
                .failed,
                "the session's data is corrupt: it announced a frame of \(length) bytes",
                next: "check that nothing else, such as the login shell's profile, prints to the SSH session's output"
            )
        }
        return length
    }

    package static func decode<Message: Decodable>(_ body: [UInt8]) throws -> Message {
        try JSONDecoder().decode(Message.self, from: Data(body))
    }
}
