import Escaping
import NIOCore
import NIOPosix
import NIOSSL
import SystemPackage

/// Why a connection failed, in words that people know and a search finds; never a library's.
enum FailureWords {
    static func of(_ error: any Error) -> String {
        switch error {
        case let error as ErrorAnswer: error.message
        case let error as IOError: Errno(rawValue: error.errnoCode).description
        case let error as NIOConnectionError: error.connectionErrors.first.map { of($0.error) } ?? "it has no address"
        case ChannelError.connectTimeout: "no answer to the connection"
        case is ChannelError: "the connection was closed"
        case is NIOSSLError, is BoringSSLError: "TLS failed" + reason("\(error)")
        default: "the connection failed"
        }
    }

    /// `…:OPENSSL_internal:CERTIFICATE_VERIFY_FAILED at …`
    private static func reason(_ words: String) -> String {
        guard let mark = words.firstRange(of: "OPENSSL_internal:") else { return "" }
        let name = words[mark.upperBound...].prefix { $0.isLetter || $0 == "_" }
        return ": " + name.lowercased().replacingBytes("_", with: " ")
    }
}
