/// A minimal replacement for NIOCore's buffer, so that the classifier compiles without SwiftNIO.
public struct ByteBuffer {
    public var bytes: [UInt8]
    public init(bytes: [UInt8]) { self.bytes = bytes }
    public var readableBytesUInt8Span: Span<UInt8> { @_lifetime(borrow self) get { bytes.span } }
}
