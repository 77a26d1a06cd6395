import NIOCore
import NIOPosix
import NIOSSL

/// Opens TLS connections to PostgreSQL's members, with the router's certificate.
struct PostgresDialer {
    struct Declined: Error {}

    let loop: any EventLoop
    let tls: NIOSSLContext
    let port: Int
    let timeout: TimeAmount

    /// Calls `done` once the channel takes a startup packet. TLS holds the packet back until its handshake has ended.
    func connect(to address: String, done: @escaping (Result<any Channel, any Error>) -> Void) {
        let connecting = loop.makeCompletedFuture { try SocketAddress(ipAddress: address, port: port) }
            .flatMap { [loop, timeout] in ClientBootstrap(group: loop).connectTimeout(timeout).connect(to: $0) }
        connecting.assumeIsolated().whenComplete { result in
            do {
                let channel = try result.get()
                try channel.detectDeadPeer()
                try channel.pipeline.syncOperations.addHandler(TLSRequest(tls: tls, timeout: timeout, done: done))
            } catch {
                done(.failure(error))
            }
        }
    }
}

/// Asks the server for TLS, and replaces itself with the TLS handler.
private final class TLSRequest: ChannelInboundHandler, RemovableChannelHandler {
    typealias InboundIn = ByteBuffer

    private let tls: NIOSSLContext
    private let timeout: TimeAmount
    private var done: ((Result<any Channel, any Error>) -> Void)?
    private var deadline: Scheduled<Void>?

    init(tls: NIOSSLContext, timeout: TimeAmount, done: @escaping (Result<any Channel, any Error>) -> Void) {
        self.tls = tls
        self.timeout = timeout
        self.done = done
    }

    func handlerAdded(context: ChannelHandlerContext) {
        let channel = context.channel
        deadline = context.eventLoop.scheduleTask(in: timeout) { channel.close(promise: nil) }
        channel.writeAndFlush(StartupPacket.tlsRequestBytes, promise: nil)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        deadline?.cancel()
        let channel = context.channel
        do {
            guard unwrapInboundIn(data) == ByteBuffer(string: "S") else { throw PostgresDialer.Declined() }
            let pipeline = channel.pipeline.syncOperations
            try pipeline.addHandler(NIOSSLClientHandler(context: tls, serverHostname: nil), position: .first)
            pipeline.removeHandler(self, promise: nil)
            done.take()?(.success(channel))
        } catch {
            errorCaught(context: context, error: error)
        }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        done.take()?(.failure(error))
        context.close(promise: nil)
    }

    func channelInactive(context: ChannelHandlerContext) {
        deadline?.cancel()
        done.take()?(.failure(ChannelError.eof))
    }
}

extension Channel {
    /// Closes the connection about 30 seconds after its peer has vanished. A killed container sends no reset, and its
    /// transaction would keep its locks.
    func detectDeadPeer() throws {
        try syncOptions?.setOption(.socketOption(.so_keepalive), value: 1)
        try syncOptions?.setOption(.tcpOption(.tcp_nodelay), value: 1)
        try syncOptions?.setOption(.tcpOption(.keepaliveIdle), value: 15)
        try syncOptions?.setOption(.tcpOption(.keepaliveInterval), value: 5)
        try syncOptions?.setOption(.tcpOption(.keepaliveCount), value: 3)
    }
}

/// The options of tcp(7) that NIO does not name.
extension NIOBSDSocket.Option {
    fileprivate static let keepaliveIdle = Self(rawValue: 4)
    fileprivate static let keepaliveInterval = Self(rawValue: 5)
    fileprivate static let keepaliveCount = Self(rawValue: 6)
    static let unacknowledgedTimeout = Self(rawValue: 18)
}
