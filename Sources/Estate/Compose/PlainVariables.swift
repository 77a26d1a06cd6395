import Crypto
import Escaping

/// Decides which environment variables the console may show.
///
/// Docker does not know which values came from secrets. A deployment therefore labels each service with the digests of
/// its plain `NAME=value` entries. Any other entry stays hidden, including one that was changed by hand.
package struct PlainVariables: Sendable {
    /// Parts of a name or value that suggest a credential which was written directly into a Compose file.
    private static let suspiciousWords = [
        "PASS", "PW", "SECRET", "KEY", "TOKEN", "SALT", "SEED", "PEPPER", "AUTH", "CRED", "PRIVATE", "DSN", "HOOK",
        "COOKIE", "HASH", "LICEN", "SIGN", "JWT", "BEARER", "LOGIN", "CRYPT", "PIN=", "CODE=", "USERS=",
    ]

    private let digests: Set<String>

    /// Reads the value of ``Labels/plainVariables``. Without the label, no variable is plain.
    package init(label: String?) { digests = Set((label ?? "").splitBytes(at: " ")) }

    /// Whether a `NAME=value` entry may be shown.
    package func contains(_ entry: String) -> Bool { digests.contains(Self.digest(entry)) && Self.isPlain(entry) }

    /// Returns the label for a service's environment, in which markers still stand in for the secrets.
    static func label(for environment: YAMLValue?) -> String? {
        guard let environment else { return nil }
        let entries: [String] = environment.entries.map { "\($0.key)=\($0.value.text ?? "")" }
        let digests: [String] = entries.filter(isPlain).map(digest)
        return digests.isEmpty ? "none" : digests.sorted().joined(separator: " ")
    }

    private static func isPlain(_ entry: String) -> Bool {
        guard entry.utf8.count <= 500, !entry.containsBytes(String(SecretTable.open)) else { return false }
        let capitals = entry.uppercased()
        if suspiciousWords.contains(where: { capitals.containsBytes($0) }) { return false }
        let value = entry.bytes(after: "=") ?? ""
        let hasLogin = value.containsBytes("@") && value.containsBytes(":")
        return !hasLogin && !value.containsByte(of: "?\n") && !looksRandom(value)
    }

    /// Whether a value has a long word, as tokens and UUIDs do.
    private static func looksRandom(_ value: String) -> Bool {
        let words = Array(value.utf8).split { (byte: UInt8) in !byte.isAlphanumeric }
        return words.contains { word in
            let hasDigit = word.contains { (byte: UInt8) in byte <= UInt8(ascii: "9") }
            return word.count >= (hasDigit ? 12 : 20)
        }
    }

    private static func digest(_ entry: String) -> String {
        var number: UInt64 = 0
        for byte in Array(SHA256.hash(data: Array(entry.utf8))).prefix(8) { number = (number << 8) | UInt64(byte) }
        return String(number, radix: 36)
    }
}
