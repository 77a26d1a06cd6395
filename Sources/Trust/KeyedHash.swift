import Crypto
import Planning

enum KeyedHash {
    /// Returns the HMAC-SHA256 of a text in hexadecimal digits.
    static func hex(of text: String, key: [UInt8]) -> String {
        Digest.hex(HMAC<SHA256>.authenticationCode(for: Array(text.utf8), using: SymmetricKey(data: key)))
    }
}
