import Crypto
import Escaping

extension Stack {
    /// A few digits for each secret that the stack uses, by name. They tell whether a value has changed, but are too
    /// short to find it.
    package var secretFingerprints: [String: String] {
        var fingerprints: [String: String] = [:]
        for case .secret(let name, let value) in ([text] + attachments.map(\.content)).flatMap(\.parts) {
            fingerprints[name] = String(Digits.hex(SHA256.hash(data: Array(value.reveal().utf8))).prefix(4))
        }
        return fingerprints
    }
}
