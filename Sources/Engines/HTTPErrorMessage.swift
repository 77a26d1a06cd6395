import AsyncHTTPClient
import Escaping
import NIOCore
import NIOPosix
import NIOSSL
import SystemPackage

/// Translates errors of the HTTP libraries into familiar messages, such as `Connection refused`.
enum HTTPErrorMessage {
    static func of(_ error: any Error) -> String {
        switch error {
        case let error as IOError: return Errno(rawValue: error.errnoCode).description
        case let error as NIOConnectionError:
            let first = error.connectionErrors.first.map { of($0.error) } ?? "no address is reachable"
            return error.port > 0 ? "\(error.host) port \(error.port): \(first)" : first
        case ChannelError.connectTimeout: return "the connection timed out"
        case let error as HTTPClientError where error == .remoteConnectionClosed:
            return "the server closed the connection"
        case NIOSSLError.handshakeFailed, is BoringSSLError: return TLSFailure.text(of: "\(error)")
        default: return "\(error)"
        }
    }
}
