import Crypto
import Estate
import FoundationEssentials
import Planning

/// Derives the identity and seed of an old estate (format 1) from its certificate authority, because its secrets store
/// neither. An upgrade then changes no password and keeps the Ceph cluster's ID.
enum LegacySecrets {
    /// The prefix that marks a seed as the hex-encoded key of the certificate authority.
    private static let mark = "key:"

    /// Derives the estate's UUID. It has version 8, which RFC 9562 reserves for custom schemes.
    ///
    /// - Parameter authority: the CA certificate in PEM.
    static func identity(_ authority: String) -> String {
        var digits = Array(Digest.sha256("ceph of the estate with the authority\n\(authority)").prefix(32))
        digits[12] = "8"
        digits[16] = ["8", "9", "a", "b"][(digits[16].hexDigitValue ?? 0) % 4]
        let cuts = [0, 8, 12, 16, 20, 32]
        return zip(cuts, cuts.dropFirst()).map { String(digits[$0..<$1]) }.joined(separator: "-")
    }

    static func seed(_ key: P256.Signing.PrivateKey) -> Secret { Secret(mark + Digest.hex(key.rawRepresentation)) }

    /// Returns the key bytes of a seed in either the old or the current format.
    static func bytes(of seed: Secret) -> [UInt8] {
        let text = seed.reveal()
        guard text.hasPrefix(mark) else { return Array(text.utf8) }
        let digits = text.dropFirst(mark.count).compactMap(\.hexDigitValue)
        return stride(from: 0, to: digits.count - 1, by: 2).map {
            UInt8(truncatingIfNeeded: digits[$0] << 4 | digits[$0 + 1])
        }
    }
}
