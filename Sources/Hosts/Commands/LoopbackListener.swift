import Glibc
import Planning

/// A TCP port on 127.0.0.1 whose connections are handed to other programs.
package struct LoopbackListener: Sendable {
    private let descriptor: Int32

    package init(port: Int) throws {
        let kind = Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue | SOCK_NONBLOCK.rawValue)
        let descriptor = socket(AF_INET, kind, 0)
        guard descriptor >= 0 else { throw HostFile.systemFailure("opening a socket") }
        var enabled: Int32 = 1
        let size = socklen_t(MemoryLayout<Int32>.size)
        _ = unsafe setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &enabled, size)
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_port = UInt16(truncatingIfNeeded: port).bigEndian
        address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
        let result = unsafe withUnsafePointer(to: &address) { pointer in
            unsafe pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                unsafe Glibc.bind(descriptor, $0, socklen_t(MemoryLayout<sockaddr_in>.size))
            }
        }
        guard result == 0, listen(descriptor, 128) == 0 else {
            let failure: Failure = HostFile.systemFailure("listening on 127.0.0.1:\(port)")
            _ = Glibc.close(descriptor)
            throw failure
        }
        self.descriptor = descriptor
    }

    /// Returns the socket of a waiting connection, or nil if there is none. The caller must close it.
    package func nextConnection() -> Int32? {
        var peer = sockaddr()
        var size = socklen_t(MemoryLayout<sockaddr>.size)
        let connection = unsafe Glibc.accept(descriptor, &peer, &size)
        guard connection >= 0 else { return nil }
        _ = fcntl(connection, F_SETFD, FD_CLOEXEC)
        return connection
    }

    package func close() { _ = Glibc.close(descriptor) }
}
