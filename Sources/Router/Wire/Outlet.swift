import Glibc
import NIOCore

/// Bytes on their way to a socket: straight to it while the channel has none waiting, and else through the channel.
struct Outlet {
    /// The socket, once nothing stands between it and the handler.
    private var descriptor: Int32 = -1
    /// Nil, not empty: all threads would count references to the one empty buffer.
    private var unsent: ByteBuffer?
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
            guard let count = unsent?.readableBytes else {
                unsent = bytes
                return
            }
            if count + bytes.readableBytes <= Self.most {
                unsent?.writeImmutableBuffer(bytes)
                return
            }
        }
        queue(context)
        context?.write(NIOAny(bytes), promise: nil)
        isQueued = true
    }

    private mutating func queue(_ context: ChannelHandlerContext?) {
        guard let bytes = unsent.take() else { return }
        context?.write(NIOAny(bytes), promise: nil)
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
        if unsent != nil {
            // A closed channel's number may be another's by now.
            if !isQueued, let context, context.channel.isActive, sent() { return }
            queue(context)
        }
        context?.flush()
    }

    private mutating func sent() -> Bool {
        guard var bytes = unsent.take() else { return true }
        let count = unsafe bytes.withUnsafeReadableBytes {
            unsafe send(descriptor, $0.baseAddress, $0.count, Int32(MSG_DONTWAIT | MSG_NOSIGNAL))
        }
        if count == bytes.readableBytes { return true }
        bytes.moveReaderIndex(forwardBy: max(0, count))
        unsent = bytes
        return false
    }
}
