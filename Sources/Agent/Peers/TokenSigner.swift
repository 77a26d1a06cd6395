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
        guard let code = Digits.bytes(fromHex: (words.last ?? "").utf8), code.count == 32,
            HMAC<SHA256>.isValidAuthenticationCode(code, authenticating: Data("\(kind) \(text)".utf8), using: secret)
        else { return nil }
        return words.dropLast()
    }

    private var secret: SymmetricKey { SymmetricKey(data: Data(key.reveal().utf8)) }
}
