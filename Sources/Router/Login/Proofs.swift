import Crypto

/// How a password is proven without being sent, by the methods a proxy that knows the password can take part in.
/// `client_ed25519` is not among them. Its key is half of the SHA-512 of a password of any length, and swift-crypto takes seeds of 32 bytes
/// alone. libsodium could do it (`crypto_scalarmult_ed25519_base`), as one more C library.
enum Method: String, Sendable, CaseIterable {
    case native = "mysql_native_password"
    case sha2 = "caching_sha2_password"
    /// The password itself, where nobody else can read along.
    case clear = "mysql_clear_password"

    /// What a client that knows the password answers to a scramble. An empty password is proven by an empty answer.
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

    /// What the message of a login's answer proves: that the certificate is of a server that knows the password.
    ///
    /// MariaDB's clients verify certificates by default since 11.4, and trust one of an unknown authority by this. They do so
    /// with the native method alone, of those there are here, and with a password.
    ///
    /// - Parameter fingerprint: SHA-256 of the certificate; none without TLS.
    func certificateProof(password: String, scramble: [UInt8], fingerprint: [UInt8]?) -> String {
        guard self == .native, !password.isEmpty, let fingerprint else { return "" }
        let once = Array(Insecure.SHA1.hash(data: Array(password.utf8)))
        let digest = SHA256.hash(data: Array(Insecure.SHA1.hash(data: once)) + scramble + fingerprint)
        // The first byte names SHA-256.
        return "\u{1}" + digest.map { ($0 < 16 ? "0" : "") + String($0, radix: 16, uppercase: true) }.joined()
    }

    private static func mix(_ left: [UInt8], _ right: [UInt8]) -> [UInt8] { zip(left, right).map { $0 ^ $1 } }

    /// Takes as long for a wrong answer as for a right one of the same length.
    func isProven(_ answer: [UInt8], password: String, scramble: [UInt8]) -> Bool {
        let right = proof(password: password, scramble: scramble)
        guard right.count == answer.count else { return false }
        return zip(right, answer).reduce(0) { $0 | ($1.0 ^ $1.1) } == 0
    }

    /// Twenty bytes without a zero or a dollar, which clients take for the end.
    static func scramble(using generator: inout some RandomNumberGenerator) -> [UInt8] {
        // Each number is a system call, and has seven bytes in it.
        var number: UInt64 = 0
        return (0..<20).map { index in
            number = index % 7 == 0 ? generator.next() : number / 126
            let byte = UInt8(number % 126) + 1
            return byte == UInt8(ascii: "$") ? 127 : byte
        }
    }
}
