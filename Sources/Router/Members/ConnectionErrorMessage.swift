import Escaping
import NIOCore
import NIOPosix
import NIOSSL
import SystemPackage

/// Translates SwiftNIO's connection errors into familiar, searchable messages such as "Connection refused".
enum ConnectionErrorMessage {
    static func of(_ error: any Error) -> String {
        switch error {
        case let error as ErrorPacket: error.message
        case let error as IOError: Errno(rawValue: error.errnoCode).description
        case let error as NIOConnectionError:
            error.connectionErrors.first.map { of($0.error) } ?? "no address was found"
        case ChannelError.connectTimeout: "the connection timed out"
        case is ChannelError: "the connection was closed"
        case is NIOSSLError, is BoringSSLError: "TLS failed" + reason("\(error)")
        default: "the connection failed"
        }
    }

    /// Extracts the reason from a BoringSSL error such as `…:OPENSSL_internal:CERTIFICATE_VERIFY_FAILED at …`.
    private static func reason(_ words: String) -> String {
        guard let mark = words.firstRange(of: "OPENSSL_internal:") else { return "" }
        let name = words[mark.upperBound...].prefix { $0.isLetter || $0 == "_" }
        return ": " + name.lowercased().replacingBytes("_", with: " ")
    }
}
