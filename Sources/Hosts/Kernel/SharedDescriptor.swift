import CLinux
import FoundationEssentials
import Glibc
import Planning

/// Identifies a process's open socket, so that root can use it even while that process is frozen.
package struct SharedDescriptor: Sendable, Codable {
    private let process: Int32
    private let number: Int32
    /// The socket's name in `/proc`, such as `socket:[1234]`. It exposes a reused process ID or descriptor.
    private let identity: String?

    /// Describes a descriptor of this process.
    package init(_ descriptor: Int32) {
        process = getpid()
        number = descriptor
        identity = Self.link(descriptor, in: getpid())
    }

    /// Returns a duplicate, which the caller must close, or nil if the owner has exited or closed the socket.
    package func duplicate() throws -> Int32? {
        guard identity != nil, Self.link(number, in: process) == identity else { return nil }
        let copy: Int32 = trivet_copy_descriptor(process, number)
        if copy == -ESRCH || copy == -EBADF { return nil }
        guard copy >= 0 else { throw Failure(.failed, "pidfd_getfd failed for process \(process) with errno \(-copy)") }
        return copy
    }

    private static func link(_ descriptor: Int32, in process: Int32) -> String? {
        try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/\(process)/fd/\(descriptor)")
    }
}
