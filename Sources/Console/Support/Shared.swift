import Synchronization

/// A mutex-protected value that several tasks can share.
final class Shared<Value: Sendable>: Sendable {
    private let current: Mutex<Value>

    init(_ value: Value) { current = Mutex(value) }

    var value: Value { current.withLock { $0 } }
    func change<Result: Sendable>(_ body: (inout Value) -> Result) -> Result { current.withLock { body(&$0) } }
}
