import Escaping
import FoundationEssentials

/// Extracts certificates from a PEM file. A damaged one would make Caddy reject its whole configuration.
enum PEMCertificates {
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
        // Foundation accepts surplus padding, which Caddy does not.
        guard let bytes = Data(base64Encoded: base64), bytes.base64EncodedString() == base64 else { return false }
        guard bytes.count > 4, bytes[0] == 0x30 else { return false }
        if bytes[1] == 0x81 { return Int(bytes[2]) == bytes.count - 3 }
        let length: Int = Int(bytes[2]) * 256 + Int(bytes[3])
        return bytes[1] == 0x82 && length == bytes.count - 4
    }
}
