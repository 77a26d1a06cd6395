import Escaping

/// Finds private keys in the PEM and OpenSSH formats.
package enum PrivateKeyText {
    /// The end of a key's first and last lines.
    package static let marker = "PRIVATE KEY-----"

    /// Returns the part of a file from the start of its first private key to the end of its last one.
    package static func find(in text: String) -> String? {
        guard text.containsBytes(marker) else { return nil }
        let lines = text.splitBytes(at: "\n", keepingEmpty: true)
        let first = lines.firstIndex { $0.hasBytePrefix("-----BEGIN ") && $0.containsBytes(marker) }
        let last = lines.lastIndex { $0.hasBytePrefix("-----END ") && $0.containsBytes(marker) }
        guard let first, let last, first < last else { return nil }
        return lines[first...last].joined(separator: "\n")
    }
}
