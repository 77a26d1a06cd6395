import NIOCore

/// The channel handler for clients that negotiated protocol compression. Backend connections are never compressed.
///
/// It decompresses only as fast as the session reads, so highly compressed input cannot exhaust memory.
final class Compression: ChannelDuplexHandler {
    typealias InboundIn = ByteBuffer
    typealias InboundOut = ByteBuffer
    typealias OutboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    private var context: ChannelHandlerContext?
    private var unpacker = Unpacker()
    /// The sequence number of the next outgoing frame. Client and server share one counter within a command.
    private var sequence: UInt8 = 0
    private var written = ByteBuffer()
    private var promise: EventLoopPromise<Void>?
    /// Whether the session has requested input that has not been delivered yet.
    private var isWanted = false
    private var isGiving = false

    func handlerAdded(context: ChannelHandlerContext) { self.context = context }
    func handlerRemoved(context: ChannelHandlerContext) { self.context = nil }

    /// Sets the sequence number of the response's compressed frames to continue from the request's frames. The session
    /// must call this when it starts a request, because the client may already have sent the next one.
    func beginAnswer() {
        if let context { flush(context: context) }
        sequence = unpacker.sequence
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) { unpacker.take(unwrapInboundIn(data)) }

    func channelReadComplete(context: ChannelHandlerContext) { read(context: context) }

    func read(context: ChannelHandlerContext) {
        isWanted = true
        guard !isGiving else { return }
        isGiving = true
        defer { isGiving = false }
        while isWanted { give(context) }
    }

    private func give(_ context: ChannelHandlerContext) {
        isWanted = false
        let before = unpacker.sequence
        let step = unpacker.next()
        // A frame that does not start a command, such as part of a file upload, continues the current numbering.
        if unpacker.sequence != before, unpacker.sequence != 1 || sequence == 0 { sequence = unpacker.sequence }
        switch step {
        case .piece(let bytes):
            context.fireChannelRead(wrapInboundOut(bytes))
            context.fireChannelReadComplete()
            // Request more input, as SwiftNIO's autoRead does after a read from the socket.
            context.pipeline.read()
        case .wait: context.read()
        case .broken:
            context.fireErrorCaught(ErrorPacket(1157, "08S01", "Couldn't uncompress communication packet"))
        }
    }

    func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
        written.writeImmutableBuffer(unwrapOutboundIn(data))
        self.promise.setOrCascade(to: promise)
    }

    func flush(context: ChannelHandlerContext) {
        if written.readableBytes > 0 {
            let frames = CompressedFrame.pack(written, sequence: &sequence)
            written = ByteBuffer()
            context.write(wrapOutboundOut(frames), promise: promise)
            promise = nil
        }
        context.flush()
    }
}
