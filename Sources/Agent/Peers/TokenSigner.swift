import Crypto
import Escaping
import Estate
import FoundationEssentials
import Planning

/// Signs and verifies tokens, such as `a1b2.3.1766260000.MAC`, with an HMAC key that only the estate's hosts have.
struct TokenSigner: Sendable {
    let key: Secret

    /// Returns a token that consists of the given fields and their signature.
    ///
    /// - Parameters:
    ///   - kind: the token's purpose. The signature is not valid for any other purpose.
    ///   - words: the fields to sign, which must not contain dots.
    func write(_ kind: String, _ words: [String]) -> String {
        let text = words.joined(separator: ".")
        return
            "\(text).\(Digest.hex(HMAC<SHA256>.authenticationCode(for: Data("\(kind) \(text)".utf8), using: secret)))"
    }

    /// Returns the token's fields, or nil if its signature is invalid.
    func read(_ kind: String, _ sealed: String) -> [String]? {
        let words = sealed.splitBytes(at: ".", keepingEmpty: true)
        let text = words.dropLast().joined(separator: ".")
        guard let code = words.last.flatMap(Self.bytes),
            HMAC<SHA256>.isValidAuthenticationCode(code, authenticating: Data("\(kind) \(text)".utf8), using: secret)
        else { return nil }
        return words.dropLast()
    }

    private var secret: SymmetricKey { SymmetricKey(data: Data(key.reveal().utf8)) }

    private static func value(ofHexDigit byte: UInt8) -> UInt8? {
        switch byte {
        case UInt8(ascii: "0")...UInt8(ascii: "9"): return byte - UInt8(ascii: "0")
        case UInt8(ascii: "a")...UInt8(ascii: "f"): return byte - UInt8(ascii: "a") + 10
        case UInt8(ascii: "A")...UInt8(ascii: "F"): return byte - UInt8(ascii: "A") + 10
        default: return nil
        }
    }

    private static func bytes(_ hex: String) -> Data? {
        let digits: [UInt8] = hex.utf8.compactMap { Self.value(ofHexDigit: $0) }
        guard digits.count == hex.utf8.count, digits.count == 64 else { return nil }
        return Data(stride(from: 0, to: 64, by: 2).map { digits[$0] << 4 | digits[$0 + 1] })
    }
}
