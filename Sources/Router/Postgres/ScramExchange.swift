import Crypto
import Escaping
import FoundationEssentials
import NIOCore

/// The keys that SCRAM-SHA-256 derives from a password (RFC 5802).
struct ScramKeys {
    static let iterations = 4096

    let storedKey: SHA256.Digest
    let serverKey: SymmetricKey

    init(password: String, salt: [UInt8]) {
        let key = SymmetricKey(data: Array(password.utf8))
        var block = salt + [0, 0, 0, 1]
        var salted = [UInt8](repeating: 0, count: SHA256.byteCount)
        for _ in 0..<Self.iterations {
            block = Array(HMAC<SHA256>.authenticationCode(for: block, using: key))
            for index in salted.indices { salted[index] ^= block[index] }
        }
        let saltedKey = SymmetricKey(data: salted)
        storedKey = SHA256.hash(data: Self.sign("Client Key", with: saltedKey))
        serverKey = SymmetricKey(data: Self.sign("Server Key", with: saltedKey))
    }

    static func sign(_ text: String, with key: SymmetricKey) -> [UInt8] {
        Array(HMAC<SHA256>.authenticationCode(for: Array(text.utf8), using: key))
    }

    func accepts(_ proof: [UInt8], for transcript: String) -> Bool {
        let signature = Self.sign(transcript, with: SymmetricKey(data: Array(storedKey)))
        let clientKey: [UInt8] = zip(proof, signature).map { $0 ^ $1 }
        return proof.count == signature.count && SHA256.hash(data: clientKey) == storedKey
    }
}

/// The server's side of one login with SCRAM-SHA-256, without channel binding.
struct ScramExchange {
    static let mechanism = "SCRAM-SHA-256"

    let challenge: String
    /// The start of the client's first message, which says that it binds no channel.
    private let header: String
    private let firstMessage: String
    private let nonce: String

    /// - Parameter response: the body of the client's SASLInitialResponse.
    init(_ response: ByteBuffer, salt: [UInt8], ownNonce: String) throws(PostgresRefusal) {
        var body = response
        guard body.readNullTerminatedString() == Self.mechanism, body.readInteger(as: Int32.self) != nil else {
            throw .malformed
        }
        let text = String(buffer: body)
        guard let header = ["n,,", "y,,"].first(where: text.hasBytePrefix),
            let clientNonce = Self.value(of: "r", in: text)
        else { throw .malformed }
        self.header = header
        firstMessage = text.trimmingBytePrefix(header)
        nonce = clientNonce + ownNonce
        challenge = "r=\(nonce),s=\(Data(salt).base64EncodedString()),i=\(ScramKeys.iterations)"
    }

    /// Returns the server's signature if the client knows one of the passwords, and nil otherwise.
    func signature(for response: ByteBuffer, among candidates: [ScramKeys]) -> String? {
        let text = String(buffer: response)
        guard Self.value(of: "c", in: text) == Data(header.utf8).base64EncodedString(),
            Self.value(of: "r", in: text) == nonce,
            let proof = text.bytes(after: ",p=").flatMap({ Data(base64Encoded: $0) })
        else { return nil }
        let transcript = "\(firstMessage),\(challenge),\(text.bytes(before: ",p="))"
        return candidates.first { $0.accepts(Array(proof), for: transcript) }.map { keys in
            "v=" + Data(ScramKeys.sign(transcript, with: keys.serverKey)).base64EncodedString()
        }
    }

    private static func value(of attribute: String, in text: String) -> String? {
        text.splitBytes(at: ",").first { $0.hasBytePrefix("\(attribute)=") }?.bytes(after: "=")
    }
}

/// The users' passwords. A user's keys are derived at the first login, because that takes milliseconds.
struct ScramAccounts {
    private var passwords: [String: [String]]
    private let saltKey = SymmetricKey(size: .bits256)
    private var derived: [String: [ScramKeys]] = [:]

    init(_ passwords: [String: [String]]) { self.passwords = passwords }

    /// The salts stay the same, so that logins in progress succeed.
    mutating func replace(_ passwords: [String: [String]]) {
        self.passwords = passwords
        derived = [:]
    }

    /// Unknown users get a salt too, so that a client cannot tell which users exist.
    func salt(of user: String) -> [UInt8] { Array(ScramKeys.sign(user, with: saltKey).prefix(16)) }

    mutating func keys(of user: String) -> [ScramKeys] {
        guard let own = passwords[user] else { return [] }
        let keys = derived[user] ?? own.map { ScramKeys(password: $0, salt: salt(of: user)) }
        derived[user] = keys
        return keys
    }
}
