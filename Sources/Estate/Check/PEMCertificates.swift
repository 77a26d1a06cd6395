import Escaping

/// Extracts certificates from a PEM file. A damaged one would make Caddy reject its whole configuration.
enum PEMCertificates {
    private static let alphabet = Array("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/".utf8)

    /// Returns each certificate as base64-encoded DER.
    static func read(_ text: String, path: String) throws -> [String] {
        let blocks = text.splitBytes(at: "-----BEGIN CERTIFICATE-----", keepingEmpty: true).dropFirst()
        let certificates: [String] = blocks.map {
            $0.bytes(before: "-----END CERTIFICATE-----").splitBytes(atAnyOf: " \t\r\n").joined()
        }
        guard !certificates.isEmpty, certificates.allSatisfy(isComplete) else {
            throw FileRefusal(
                "`\(path)` is not a complete PEM certificate",
                "export it again, and check it with `openssl x509 -in \(path)`"
            )
        }
        return certificates
    }

    /// Whether the text is the base64 of a DER sequence that is as long as its header says.
    private static func isComplete(_ base64: String) -> Bool {
        guard let bytes = decoded(base64), bytes.count > 4, bytes[0] == 0x30 else { return false }
        if bytes[1] == 0x81 { return bytes[2] == bytes.count - 3 }
        let length: Int = bytes[2] * 256 + bytes[3]
        return bytes[1] == 0x82 && length == bytes.count - 4
    }

    private static func decoded(_ base64: String) -> [Int]? {
        let padding = base64.bytes(after: "=") ?? ""
        guard base64.utf8.count.isMultiple(of: 4), padding.isEmpty || padding == "=" else { return nil }
        var bytes: [Int] = []
        var buffer = 0
        var bits = 0
        for digit in base64.bytes(before: "=").utf8 {
            guard let value = alphabet.firstIndex(of: digit) else { return nil }
            buffer = buffer * 64 + value
            bits += 6
            guard bits >= 8 else { continue }
            bits -= 8
            let byte: Int = buffer >> bits
            bytes.append(byte)
            buffer -= byte << bits
        }
        return bytes
    }
}
