import Dispatch

/// Runs a blocking call on a separate thread, because Swift's task pool has only one thread per processor.
package func blocking<Value: Sendable>(_ body: @escaping @Sendable () -> Value) async -> Value {
    await withCheckedContinuation { continuation in
        DispatchQueue(label: "trivet.blocking").async { continuation.resume(returning: body()) }
    }
}
