import Glibc
import Logging
import NIOCore
import NIOHTTP1
import NIOPosix
import RouterProtocol
import ServiceLifecycle

/// Serves the router's HTTP API on a Unix socket, for the agent, `trivet db` and metrics collection.
struct ControlSocket: Service {
    let path: String
    let answers: ControlEndpoints
    let fleet: ClusterMembership
    let group: any EventLoopGroup
    let logger: Logger

    func run() async throws {
        let answers = answers
        let fleet = fleet
        let channel = try await ServerBootstrap(group: group)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    try channel.pipeline.syncOperations.configureHTTPServerPipeline(withErrorHandling: true)
                    try channel.pipeline.syncOperations.addHandler(ControlHandler(answers: answers, fleet: fleet))
                }
            }
            .bind(unixDomainSocketPath: path, cleanupExistingSocketFile: true).get()
        // Restrict access to root and the router's own user and group.
        _ = unsafe chmod(path, 0o660)
        try? await gracefulShutdown()
        try? await channel.close()
    }
}

/// Handles the HTTP requests of one control socket connection, one at a time.
private final class ControlHandler: ChannelInboundHandler {
    typealias InboundIn = HTTPServerRequestPart
    typealias OutboundOut = HTTPServerResponsePart

    private let answers: ControlEndpoints
    private let fleet: ClusterMembership
    /// The last report that was streamed to this client, kept to suppress duplicates.
    private var lastReport: RouterReport?
    private var head: HTTPRequestHead?
    private var body: [UInt8] = []

    init(answers: ControlEndpoints, fleet: ClusterMembership) {
        self.answers = answers
        self.fleet = fleet
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        switch unwrapInboundIn(data) {
        case .head(let new):
            head = new
            body = []
        case .body(let bytes): if body.count < 1 << 16 { body += Array(bytes.readableBytesView) }
        case .end:
            guard let head else { return }
            if head.method == .GET, head.uri == "/v1/writer?follow" { follow(context) } else { reply(context, head) }
        }
    }

    /// Streams the router's report as JSON lines, once now and again on every change, until the client disconnects.
    private func follow(_ context: ChannelHandlerContext) {
        let headers = HTTPHeaders([("Content-Type", "application/x-ndjson")])
        context.write(
            wrapOutboundOut(.head(HTTPResponseHead(version: .http1_1, status: .ok, headers: headers))),
            promise: nil
        )
        let loop = context.eventLoop
        let bound = NIOLoopBound((self, context), eventLoop: context.eventLoop)
        let listener = fleet.listen { view in
            loop.execute { bound.value.0.sendReport(RouterReport(view), bound.value.1) }
        }
        context.channel.closeFuture.whenComplete { [fleet] _ in fleet.removeListener(listener) }
    }

    private func sendReport(_ report: RouterReport, _ context: ChannelHandlerContext) {
        guard context.channel.isActive, report != lastReport else { return }
        lastReport = report
        let line = ByteBuffer(string: ControlEndpoints.encode(report).body)
        context.writeAndFlush(wrapOutboundOut(.body(.byteBuffer(line))), promise: nil)
    }

    private func reply(_ context: ChannelHandlerContext, _ head: HTTPRequestHead) {
        let promise = context.eventLoop.makePromise(of: ControlEndpoints.ControlResponse.self)
        let answers = answers
        let body = body
        promise.completeWithTask { await answers.answer(head.method.rawValue, head.uri, body) }
        promise.futureResult.assumeIsolated().whenSuccess { [self] answer in
            guard context.channel.isActive else { return }
            var headers = HTTPHeaders([("Content-Type", answer.type)])
            headers.add(name: "Content-Length", value: "\(answer.body.utf8.count)")
            if !head.isKeepAlive { headers.add(name: "Connection", value: "close") }
            let start = HTTPResponseHead(
                version: head.version,
                status: .init(statusCode: answer.status),
                headers: headers
            )
            context.write(wrapOutboundOut(.head(start)), promise: nil)
            context.write(wrapOutboundOut(.body(.byteBuffer(ByteBuffer(string: answer.body)))), promise: nil)
            context.writeAndFlush(wrapOutboundOut(.end(nil)), promise: nil)
            if !head.isKeepAlive { context.close(promise: nil) }
        }
    }
}
