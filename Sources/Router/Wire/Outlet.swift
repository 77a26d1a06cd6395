internal import Glibc
internal import NIOCore

/// Bytes on their way to a socket: straight to it while the channel has none waiting, and else through the channel.
struct Outlet {
    /// The socket, once nothing stands between it and the handler.
    private var descriptor: Int32 = -1
    private var unsent = ByteBuffer()
    /// The channel may still have bytes that come first.
    private var isQueued = false
    private var hasBytes = false

    /// Bytes that are joined for one system call.
    private static let most = 1 << 14

    /// No handler will change the bytes from now on.
    mutating func open(_ context: ChannelHandlerContext?) {
        guard let context else { return }
        descriptor =
            (try? context.pipeline.syncOperations.withUnsafeTransportIfAvailable(of: NIOBSDSocket.Handle.self) { $0 })
            ?? -1
        isQueued = true
    }

    /// A handler comes between.
    mutating func shut() { descriptor = -1 }

    @inline(__always)
    mutating func write(_ bytes: ByteBuffer, _ context: ChannelHandlerContext?) {
        hasBytes = true
        if descriptor >= 0, !isQueued || isEmpty(context) {
            if unsent.readableBytes == 0 {
                unsent = bytes
                return
            }
            if unsent.readableBytes + bytes.readableBytes <= Self.most {
                unsent.writeImmutableBuffer(bytes)
                return
            }
        }
        queue(context)
        context?.write(NIOAny(bytes), promise: nil)
        isQueued = true
    }

    private mutating func queue(_ context: ChannelHandlerContext?) {
        guard unsent.readableBytes > 0 else { return }
        context?.write(NIOAny(unsent), promise: nil)
        unsent = ByteBuffer()
        isQueued = true
    }

    private mutating func isEmpty(_ context: ChannelHandlerContext?) -> Bool {
        let waiting = try? context?.channel.syncOptions?.getOption(.bufferedWritableBytes)
        isQueued = waiting != 0
        return !isQueued
    }

    @inline(__always)
    mutating func flush(_ context: ChannelHandlerContext?) {
        guard hasBytes else { return }
        hasBytes = false
        if unsent.readableBytes > 0 {
            // A closed channel's number may be another's by now.
            if !isQueued, let context, context.channel.isActive, sent() { return }
            queue(context)
        }
        context?.flush()
    }

    private mutating func sent() -> Bool {
        let count = unsafe unsent.withUnsafeReadableBytes {
            unsafe send(descriptor, $0.baseAddress, $0.count, Int32(MSG_DONTWAIT | MSG_NOSIGNAL))
        }
        if count == unsent.readableBytes {
            unsent = ByteBuffer()
            return true
        }
        if count > 0 { unsent.moveReaderIndex(forwardBy: count) }
        return false
    }
}
