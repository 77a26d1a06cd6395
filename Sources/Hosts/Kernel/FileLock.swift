import Glibc
import Planning

/// A lock on a file, which the kernel releases when the process exits. On CephFS it holds across hosts.
package struct FileLock: Sendable {
    private let descriptor: Int32

    /// Waits until no other process has the lock.
    @discardableResult
    package static func awaiting(_ path: String) async throws -> FileLock {
        while true {
            if let lock = try FileLock(ifFree: path) { return lock }
            try await Task.sleep(for: .milliseconds(250))
        }
    }

    package init?(ifFree path: String) throws {
        try HostFile.makeDirectory(HostFile.parent(of: path))
        descriptor = unsafe open(path, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0o600)
        guard descriptor >= 0 else { throw HostFile.systemFailure("opening \(path)") }
        if flock(descriptor, LOCK_EX | LOCK_NB) == 0 { return }
        let failure: Failure? = errno == EWOULDBLOCK ? nil : HostFile.systemFailure("locking \(path)")
        close(descriptor)
        if let failure { throw failure }
        return nil
    }

    package func release() { close(descriptor) }
}
