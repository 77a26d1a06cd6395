import Glibc
import Synchronization

/// The standard input of a job. It consists of frames, each a line with its length and then so many bytes. The first
/// frame is the request, the others are the data stream, and an empty one marks the end.
package final class HostJobInput: Sendable {
    /// The input has ended without its last frame.
    package struct CutOff: Error, CustomStringConvertible {
        package init() {}
        package var description: String { "the transfer to the host was cut off" }
    }

    package static let end = frame([])
    private static let longestFrame = 64 << 20
    /// `POLLRDHUP`, with which a socket reports what a pipe reports as `POLLHUP`.
    private static let peerHasClosed: Int16 = 0x2000

    private let descriptor: Int32
    private let isOver = Atomic(false)

    package init(descriptor: Int32) { self.descriptor = descriptor }

    package static func frame(_ bytes: [UInt8]) -> [UInt8] { Array("\(bytes.count)\n".utf8) + bytes }

    package var isClosed: Bool {
        var look = pollfd(fd: descriptor, events: Self.peerHasClosed, revents: 0)
        return unsafe poll(&look, 1, 0) > 0
    }

    /// Returns the next frame, or nil after the last.
    package func next() async throws -> [UInt8]? {
        guard !isOver.load(ordering: .relaxed) else { return nil }
        guard let frame = await blocking({ self.readFrame() }) else { throw CutOff() }
        isOver.store(frame.isEmpty, ordering: .relaxed)
        return frame.isEmpty ? nil : frame
    }

    private func readFrame() -> [UInt8]? {
        var digits: [UInt8] = []
        while digits.count < 10, let byte = take(1)?.first {
            guard byte == UInt8(ascii: "\n") else {
                digits.append(byte)
                continue
            }
            guard let count = Int(String(decoding: digits, as: UTF8.self)) else { return nil }
            return (0...Self.longestFrame).contains(count) ? take(count) : nil
        }
        return nil
    }

    /// Reads exactly so many bytes, or returns nil if the input ends first.
    private func take(_ count: Int) -> [UInt8]? {
        var bytes = [UInt8](repeating: 0, count: count)
        var filled = 0
        while filled < count {
            let start = filled
            let received: Int = unsafe bytes.withUnsafeMutableBytes { buffer in
                unsafe Glibc.read(descriptor, buffer.baseAddress?.advanced(by: start), count - start)
            }
            guard received > 0 || (received < 0 && errno == EINTR) else { return nil }
            filled += max(0, received)
        }
        return bytes
    }
}
