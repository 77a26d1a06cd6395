import Crypto
import Escaping

/// A hash of MySQL 8's `caching_sha2_password`, which is SHA-crypt with SHA-256 and a salt of 20 bytes.
struct SaltedPasswordHash {
    /// The start of a hash with MySQL's default of 5000 rounds. The old server cannot demand more work than that.
    private static let prefix = Array("$A$005$".utf8)
    private static let rounds = 5000
    private static let alphabet = Array("./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz".utf8)
    /// The order in which SHA-crypt encodes the bytes of the digest.
    private static let groups: [[Int]] = [
        [0, 10, 20], [21, 1, 11], [12, 22, 2], [3, 13, 23], [24, 4, 14], [15, 25, 5], [6, 16, 26], [27, 7, 17],
        [18, 28, 8], [9, 19, 29], [31, 30],
    ]

    private let salt: [UInt8]
    private let encodedDigest: [UInt8]

    /// Parses an account's `authentication_string` from hexadecimal. Returns nil for any other kind of hash.
    init?(hex: String) {
        guard let bytes = Digits.bytes(fromHex: hex.utf8), bytes.count == 70, bytes.starts(with: Self.prefix) else {
            return nil
        }
        salt = Array(bytes[7..<27])
        encodedDigest = Array(bytes[27...])
    }

    func matches(_ password: String) -> Bool {
        let key = Array(password.utf8)
        var digest = initialDigest(of: key)
        let keyPart = Self.repeated(Self.hash(Array(repeating: key, count: key.count)), length: key.count)
        let saltPart = Self.repeated(Self.hash(Array(repeating: salt, count: 16 + Int(digest[0]))), length: salt.count)
        for round in 0..<Self.rounds {
            let isEven = round.isMultiple(of: 2)
            var parts: [[UInt8]] = [isEven ? digest : keyPart]
            if !round.isMultiple(of: 3) { parts.append(saltPart) }
            if !round.isMultiple(of: 7) { parts.append(keyPart) }
            parts.append(isEven ? keyPart : digest)
            digest = Self.hash(parts)
        }
        return Self.encode(digest) == encodedDigest
    }

    private func initialDigest(of key: [UInt8]) -> [UInt8] {
        let alternate = Self.hash([key, salt, key])
        var parts = [key, salt, Self.repeated(alternate, length: key.count)]
        var bits = key.count
        while bits > 0 {
            parts.append(bits.isMultiple(of: 2) ? key : alternate)
            bits /= 2
        }
        return Self.hash(parts)
    }

    private static func hash(_ parts: [[UInt8]]) -> [UInt8] {
        var hasher = SHA256()
        for part in parts { hasher.update(data: part) }
        return Array(hasher.finalize())
    }

    private static func repeated(_ bytes: [UInt8], length: Int) -> [UInt8] {
        (0..<length).map { bytes[$0 % bytes.count] }
    }

    private static func encode(_ digest: [UInt8]) -> [UInt8] {
        var text: [UInt8] = []
        for group in groups {
            var bits = 0
            for index in group { bits = bits * 256 + Int(digest[index]) }
            for _ in 0...group.count {
                text.append(alphabet[bits % 64])
                bits /= 64
            }
        }
        return text
    }
}
