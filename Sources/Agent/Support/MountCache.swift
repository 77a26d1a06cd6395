import Glibc
import Hosts
import Synchronization

/// Caches a value derived from the mount table, until the kernel reports a change. The table is long on a host with
/// many containers.
final class MountCache<Value: Sendable>: Sendable {
    private struct Known {
        /// The open mount table. It stays open while the value is cached, because the kernel signals changes on it.
        var descriptor: Int32
        var value: Value
    }

    private let path: String
    private let read: @Sendable (String) -> Value
    private let known = Mutex<Known?>(nil)

    init(of path: String = "/proc/self/mountinfo", read: @escaping @Sendable (String) -> Value) {
        self.path = path
        self.read = read
    }

    deinit { if let known = known.withLock({ $0 }) { close(known.descriptor) } }

    var value: Value {
        known.withLock { known in
            if let known, !Self.hasChanged(known.descriptor) { return known.value }
            if let known { close(known.descriptor) }
            // Open before reading, so that the next call detects a mount in between.
            let descriptor = unsafe open(path, O_RDONLY | O_CLOEXEC)
            let value = read(HostFile.text(path) ?? "")
            known = descriptor < 0 ? nil : Known(descriptor: descriptor, value: value)
            return value
        }
    }

    private static func hasChanged(_ descriptor: Int32) -> Bool {
        var question = pollfd(fd: descriptor, events: Int16(POLLPRI), revents: 0)
        return unsafe poll(&question, 1, 0) != 0
    }
}
