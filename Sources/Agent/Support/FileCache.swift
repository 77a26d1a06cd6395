import Hosts
import Synchronization

/// Caches a value that is read from a file, until the file is replaced.
final class FileCache<Value: Sendable>: Sendable {
    private struct Entry {
        var stamp: FileStamp
        var value: Value
    }

    private let last = Mutex<Entry?>(nil)

    func value(of path: String, read: () throws -> Value) rethrows -> Value {
        // Read the file's metadata before its contents, so that the next call detects a write in between.
        let stamp = FileStamp(path)
        if let last = last.withLock({ $0 }), last.stamp == stamp { return last.value }
        let value = try read()
        last.withLock { $0 = stamp.map { Entry(stamp: $0, value: value) } }
        return value
    }
}
