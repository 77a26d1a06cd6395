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
        case is NIOSSLError, is BoringSSLError: TLSFailure.text(of: "\(error)")
        default: "the connection failed"
        }
    }
}
