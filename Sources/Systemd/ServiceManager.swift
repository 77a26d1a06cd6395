import Glibc

/// Implements systemd's socket activation, watchdog and notification protocols for a service.
package enum ServiceManager {
    /// The interval for watchdog pings, which is half of systemd's timeout. It is nil if the watchdog is disabled.
    package static func watchdogInterval(_ environment: [String: String]) -> Duration? {
        environment["WATCHDOG_USEC"].flatMap { Int($0) }.map { .microseconds($0 / 2) }
    }

    /// Returns the sockets passed in by systemd (sd_listen_fds(3)). systemd keeps them open, so no client is refused
    /// while the service restarts.
    package static func sockets(_ environment: [String: String]) -> [Int32] {
        guard environment["LISTEN_PID"].flatMap({ Int32($0) }) == getpid(),
            let count = environment["LISTEN_FDS"].flatMap({ Int32($0) }), count > 0, count < 1024
        else { return [] }
        return (3..<3 + count).map { descriptor in
            _ = fcntl(descriptor, F_SETFD, FD_CLOEXEC)
            return descriptor
        }
    }

    /// Whether a listening socket is a Unix domain socket.
    package static func isLocal(_ descriptor: Int32) -> Bool {
        var address = sockaddr_storage()
        var length = socklen_t(MemoryLayout<sockaddr_storage>.size)
        let result = unsafe withUnsafeMutablePointer(to: &address) { pointer in
            unsafe pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                unsafe getsockname(descriptor, $0, &length)
            }
        }
        return result == 0 && address.ss_family == sa_family_t(AF_UNIX)
    }

    /// Sends a notification such as `READY=1`, `WATCHDOG=1` or `FDSTORE=1` to systemd (sd_notify(3)). It does nothing
    /// outside systemd.
    ///
    /// - Parameter descriptor: a file descriptor for systemd to store.
    package static func notify(_ message: String, with descriptor: Int32? = nil, environment: [String: String]) {
        guard let path = environment["NOTIFY_SOCKET"], path.utf8.count < 108 else { return }
        let channel = socket(AF_UNIX, Int32(SOCK_DGRAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)
        guard channel >= 0 else { return }
        defer { close(channel) }
        var address = sockaddr_un()
        address.sun_family = sa_family_t(AF_UNIX)
        // A leading @ denotes an abstract socket, whose address starts with a zero byte instead.
        let bytes = path.hasPrefix("@") ? [0] + Array(path.utf8.dropFirst()) : Array(path.utf8)
        unsafe withUnsafeMutableBytes(of: &address.sun_path) { unsafe $0.copyBytes(from: bytes) }
        let length = socklen_t(MemoryLayout<sa_family_t>.size + bytes.count)
        var text = Array(message.utf8)
        var rights = descriptor.map(rights) ?? []
        unsafe withUnsafeMutablePointer(to: &address) { address in
            unsafe text.withUnsafeMutableBytes { text in
                unsafe rights.withUnsafeMutableBytes { rights in
                    var part = unsafe iovec(iov_base: text.baseAddress, iov_len: text.count)
                    unsafe withUnsafeMutablePointer(to: &part) { part in
                        var header = unsafe msghdr()
                        unsafe header.msg_name = UnsafeMutableRawPointer(address)
                        unsafe header.msg_namelen = length
                        unsafe header.msg_iov = part
                        unsafe header.msg_iovlen = 1
                        unsafe header.msg_control = rights.isEmpty ? nil : rights.baseAddress
                        unsafe header.msg_controllen = rights.count
                        _ = unsafe sendmsg(channel, &header, Int32(MSG_NOSIGNAL))
                    }
                }
            }
        }
    }

    /// The control message `SCM_RIGHTS` with one descriptor (cmsg(3)), as 64-bit machines align it.
    private static func rights(_ descriptor: Int32) -> [UInt8] {
        func bytes(_ value: some FixedWidthInteger) -> [UInt8] {
            unsafe withUnsafeBytes(of: value) { unsafe Array($0) }
        }
        return bytes(UInt64(20)) + bytes(SOL_SOCKET) + bytes(Int32(1)) + bytes(descriptor) + bytes(Int32(0))
    }
}
