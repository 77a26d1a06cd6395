package enum TLSFailure {
    /// Keeps only the reason of a BoringSSL error, such as `…:OPENSSL_internal:CERTIFICATE_VERIFY_FAILED at …`.
    package static func text(of error: String) -> String {
        guard let rest = error.bytes(after: "OPENSSL_internal:") else { return "TLS failed" }
        let name: Substring = rest.prefix { $0.isLetter || $0.isNumber || $0 == "_" }
        return "TLS failed: " + name.lowercased().replacingBytes("_", with: " ")
    }
}
