import CZlib
import NIOCore

/// A frame of the compressed MySQL protocol, which carries an arbitrary slice of the packet stream.
///
/// The header has three bytes of body length, one of sequence number, and three of uncompressed length, which is 0 for
/// an uncompressed body. See "0 - Packet" in MariaDB's protocol documentation.
enum CompressedFrame {
    static let headerSize = 7
    /// The smallest payload that is worth compressing, in bytes. Servers use the same threshold.
    static let minCompressedSize = 50
    /// The maximum number of bytes to compress or decompress at once.
    static let maxChunkSize = 1 << 16

    struct Header: Equatable {
        /// The number of bytes that follow the header.
        var length: Int
        var sequence: UInt8
        /// The length after decompression, or nil if the body is not compressed.
        var unpacked: Int?
    }

    static func header(_ buffer: ByteBuffer) -> Header? {
        guard let header = Packet.header(buffer, at: buffer.readerIndex),
            let low = buffer.getInteger(at: buffer.readerIndex + 4, endianness: .little, as: UInt16.self),
            let high = buffer.getInteger(at: buffer.readerIndex + 6, as: UInt8.self)
        else { return nil }
        let unpacked = Int(low) | Int(high) << 16
        return Header(length: header.length, sequence: header.sequence, unpacked: unpacked == 0 ? nil : unpacked)
    }

    /// Compresses bytes into frames, and advances `sequence` for each frame.
    static func pack(_ bytes: ByteBuffer, sequence: inout UInt8) -> ByteBuffer {
        var bytes = bytes
        var frames = ByteBuffer()
        while let piece = bytes.readSlice(length: min(bytes.readableBytes, maxChunkSize)), piece.readableBytes > 0 {
            if piece.readableBytes >= minCompressedSize, let packed = deflated(piece),
                packed.readableBytes < piece.readableBytes
            {
                write(packed, sequence, unpacked: piece.readableBytes, to: &frames)
            } else {
                write(piece, sequence, unpacked: 0, to: &frames)
            }
            sequence &+= 1
        }
        return frames
    }

    private static func write(_ body: ByteBuffer, _ sequence: UInt8, unpacked: Int, to frames: inout ByteBuffer) {
        frames.writeInteger(UInt32(body.readableBytes) | UInt32(sequence) << 24, endianness: .little)
        frames.writeInteger(UInt16(truncatingIfNeeded: unpacked), endianness: .little)
        frames.writeInteger(UInt8(truncatingIfNeeded: unpacked >> 16))
        frames.writeImmutableBuffer(body)
    }

    /// Compresses at zlib's fastest level, because this blocks the other sessions on the event loop.
    private static func deflated(_ bytes: ByteBuffer) -> ByteBuffer? {
        let bound = compressBound(uLong(bytes.readableBytes))
        var result = ByteBuffer()
        var status = Z_OK
        _ = unsafe result.writeWithUnsafeMutableBytes(minimumWritableBytes: Int(bound)) { target in
            unsafe bytes.withUnsafeReadableBytes { source in
                var length = uLong(target.count)
                status = unsafe compress2(
                    target.bindMemory(to: Bytef.self).baseAddress,
                    &length,
                    source.bindMemory(to: Bytef.self).baseAddress,
                    uLong(source.count),
                    Z_BEST_SPEED
                )
                return status == Z_OK ? Int(length) : 0
            }
        }
        return status == Z_OK ? result : nil
    }
}
