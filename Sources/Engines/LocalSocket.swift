import Glibc
import Timeouts

/// A blocking connection to a Unix socket. One deadline covers all reads and writes on the connection.
///
/// It is a class, because Swift 6.3.1 never runs the `deinit` of a noncopyable struct with `package` access.
package final class LocalSocket {
    private let descriptor: Int32
    private let end: ContinuousClock.Instant

    /// Connects to the socket. Returns nil if no process is listening.
    package init?(_ path: String, deadline: Duration) {
        guard let descriptor = Self.connect(to: path) else { return nil }
        self.descriptor = descriptor
        end = .now + TimeoutFactor.stretch(deadline)
    }

    deinit { close(descriptor) }

    /// Sends as many bytes as fit into the socket's buffer. Returns true if all were sent.
    package func write(_ bytes: [UInt8]) -> Bool {
        unsafe send(descriptor, bytes, bytes.count, Int32(MSG_NOSIGNAL)) == bytes.count
    }

    /// Reads exactly `length` bytes. Returns nil if they do not arrive, or if `length` exceeds 1 MiB.
    package func read(_ length: Int) -> [UInt8]? {
        guard length <= 1 << 20 else { return nil }
        var bytes: [UInt8] = []
        while bytes.count < length {
            guard let more = read(upTo: length - bytes.count) else { return nil }
            bytes += more
        }
        return bytes
    }

    /// Reads at least one byte. Returns nil at the end of the stream or after the deadline.
    package func read(upTo length: Int) -> [UInt8]? {
        var chunk = [UInt8](repeating: 0, count: length)
        while true {
            let count = unsafe recv(descriptor, &chunk, length, 0)
            if count > 0 { return Array(chunk[..<count]) }
            guard count < 0, errno == EAGAIN || errno == EINTR, .now < end else { return nil }
            var question = pollfd(fd: descriptor, events: Int16(POLLIN), revents: 0)
            unsafe poll(&question, 1, Int32(max(1, min(1000, (end - .now) / .milliseconds(1)))))
        }
    }

    private static func connect(to path: String) -> Int32? {
        guard path.utf8.count < 108 else { return nil }
        let descriptor = socket(
            AF_UNIX,
            Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue | SOCK_NONBLOCK.rawValue),
            0
        )
        guard descriptor >= 0 else { return nil }
        var address = sockaddr_un()
        address.sun_family = sa_family_t(AF_UNIX)
        unsafe withUnsafeMutableBytes(of: &address.sun_path) { unsafe $0.copyBytes(from: Array(path.utf8)) }
        let isConnected = unsafe withUnsafePointer(to: &address) { pointer in
            unsafe pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                unsafe Glibc.connect(descriptor, $0, socklen_t(MemoryLayout<sockaddr_un>.size)) == 0
            }
        }
        if !isConnected { close(descriptor) }
        return isConnected ? descriptor : nil
    }
}
