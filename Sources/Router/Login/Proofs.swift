import Crypto
import Escaping

/// The MySQL authentication plugins that the router supports.
///
/// `client_ed25519` is missing. Its key is half of the SHA-512 hash of a password of any length, but swift-crypto only
/// accepts 32-byte seeds. Supporting it would need another C library, libsodium (`crypto_scalarmult_ed25519_base`).
enum Method: String, Sendable, CaseIterable {
    case native = "mysql_native_password"
    case sha2 = "caching_sha2_password"
    /// Sends the password as plain text. Allowed only over TLS or a Unix socket.
    case clear = "mysql_clear_password"

    /// Computes the authentication response to the server's random challenge (the scramble). The hashing plugins give
    /// an empty response for an empty password.
    func proof(password: String, scramble: [UInt8]) -> [UInt8] {
        let bytes = Array(password.utf8)
        switch self {
        case .native:
            guard !bytes.isEmpty else { return [] }
            let once = Array(Insecure.SHA1.hash(data: bytes))
            let twice = Array(Insecure.SHA1.hash(data: once))
            return Self.mix(once, Array(Insecure.SHA1.hash(data: scramble + twice)))
        case .sha2:
            guard !bytes.isEmpty else { return [] }
            let once = Array(SHA256.hash(data: bytes))
            let twice = Array(SHA256.hash(data: once))
            return Self.mix(once, Array(SHA256.hash(data: twice + scramble)))
        case .clear: return bytes + [0]
        }
    }

    /// Computes the text for the login's OK packet, which proves that the certificate's owner knows the password.
    ///
    /// Since 11.4, MariaDB clients verify certificates by default, and accept this proof when they do not know the
    /// certificate authority. Among our plugins, that works only with `mysql_native_password` and a non-empty password.
    ///
    /// - Parameter fingerprint: the SHA-256 hash of the certificate, or nil without TLS.
    func certificateProof(password: String, scramble: [UInt8], fingerprint: [UInt8]?) -> String {
        guard self == .native, !password.isEmpty, let fingerprint else { return "" }
        let once = Array(Insecure.SHA1.hash(data: Array(password.utf8)))
        let digest = SHA256.hash(data: Array(Insecure.SHA1.hash(data: once)) + scramble + fingerprint)
        // The first byte identifies the hash algorithm, SHA-256.
        return "\u{1}" + Digits.hex(digest).uppercased()
    }

    private static func mix(_ left: [UInt8], _ right: [UInt8]) -> [UInt8] { zip(left, right).map { $0 ^ $1 } }

    /// Checks a client's authentication response. Responses of the right length are compared in constant time.
    func isProven(_ answer: [UInt8], password: String, scramble: [UInt8]) -> Bool {
        let right = proof(password: password, scramble: scramble)
        guard right.count == answer.count else { return false }
        return zip(right, answer).reduce(0) { $0 | ($1.0 ^ $1.1) } == 0
    }

    /// Generates a random 20-byte challenge. It contains no NUL or `$`, which clients treat as terminators.
    static func scramble(using generator: inout some RandomNumberGenerator) -> [UInt8] {
        // Each random number costs a system call, so derive seven bytes from it.
        var number: UInt64 = 0
        return (0..<20).map { index in
            number = index % 7 == 0 ? generator.next() : number / 126
            let byte = UInt8(number % 126) + 1
            return byte == UInt8(ascii: "$") ? 127 : byte
        }
    }
}
