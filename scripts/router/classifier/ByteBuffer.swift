/// As much of NIOCore as the classifier needs, so that it is compiled without the rest of the house.
public struct ByteBuffer {
    public var bytes: [UInt8]
    public init(bytes: [UInt8]) { self.bytes = bytes }
    public var readableBytesUInt8Span: Span<UInt8> { @_lifetime(borrow self) get { bytes.span } }
}
