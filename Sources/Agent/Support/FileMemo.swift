import Hosts
import Synchronization

/// What a file says, read again only once another was put in its place.
final class FileMemo<Value: Sendable>: Sendable {
    private struct Entry {
        var stamp: FileStamp
        var value: Value
    }

    private let last = Mutex<Entry?>(nil)

    func value(of path: String, read: () throws -> Value) rethrows -> Value {
        // Looked at before it is read: what is written in between is seen the next time.
        let stamp = FileStamp(path)
        if let last = last.withLock({ $0 }), last.stamp == stamp { return last.value }
        let value = try read()
        last.withLock { $0 = stamp.map { Entry(stamp: $0, value: value) } }
        return value
    }
}
