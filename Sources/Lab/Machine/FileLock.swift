import Glibc
import Planning

/// An exclusive `flock` lock, which the kernel releases even if the process crashes.
struct FileLock: ~Copyable {
    private let descriptor: Int32

    /// Waits for the lock and takes it. `onWait` is called once if another process holds it.
    static func take(_ path: String, onWait: () -> Void = {}) async throws -> FileLock {
        let descriptor = unsafe open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { throw Failure(.failed, "\(path) could not be opened") }
        var told = false
        while flock(descriptor, LOCK_EX | LOCK_NB) != 0 {
            if !told { onWait() }
            told = true
            do {
                try await Task.sleep(for: .milliseconds(200))
            } catch {
                close(descriptor)
                throw error
            }
        }
        return FileLock(descriptor: descriptor)
    }

    private init(descriptor: Int32) { self.descriptor = descriptor }

    func release() { flock(descriptor, LOCK_UN) }

    deinit { close(descriptor) }
}
