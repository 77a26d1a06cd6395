import Glibc
import NIOCore

/// Writes directly to a socket while its SwiftNIO channel has no queued output, and through the channel otherwise.
struct SocketWriter {
    /// The socket's file descriptor, or -1 while direct writes are disabled.
    private var descriptor: Int32 = -1
    /// The bytes that await a direct write. This is optional because all threads would contend for the reference count
    /// of the shared empty `ByteBuffer`.
    private var unsent: ByteBuffer?
    /// Whether the channel may still hold output that must be sent before any direct write.
    private var isQueued = false
    private var hasBytes = false

    /// The maximum number of bytes to combine into one system call.
    private static let most = 1 << 14

    /// Enables direct writes. The pipeline must not contain a handler that transforms output, such as TLS.
    mutating func open(_ context: ChannelHandlerContext?) {
        guard let context else { return }
        descriptor =
            (try? context.pipeline.syncOperations.withUnsafeTransportIfAvailable(of: NIOBSDSocket.Handle.self) { $0 })
            ?? -1
        isQueued = true
    }

    /// Disables direct writes before a TLS or compression handler is added.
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
            // Check that the channel is active, because a closed file descriptor may have been reused.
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
