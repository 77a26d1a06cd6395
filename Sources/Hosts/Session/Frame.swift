import Estate
import FoundationEssentials
import Planning

/// The wire format of session messages: a four-byte big-endian length, followed by that many bytes of JSON.
package enum Frame {
    /// The maximum frame size in bytes. A larger length means that the stream is corrupt.
    package static let longest = 256 << 20

    package static func encode(_ message: some Encodable) throws -> [UInt8] {
        let encoder = JSONEncoder()
        // Only this encoder may include secrets, because its output goes straight to the host.
        if let key = CodingUserInfoKey.deliversSecrets { encoder.userInfo[key] = true }
        let body = Array(try encoder.encode(message))
        let length = UInt32(body.count)
        return [24, 16, 8, 0].map { UInt8(truncatingIfNeeded: length >> UInt32($0)) } + body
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
