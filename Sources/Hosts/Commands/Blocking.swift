import Dispatch

/// Runs what waits for the kernel or a socket on a thread of its own: tasks have only one for each processor.
package func blocking<Value: Sendable>(_ body: @escaping @Sendable () -> Value) async -> Value {
    await withCheckedContinuation { continuation in
        DispatchQueue(label: "trivet.blocking").async { continuation.resume(returning: body()) }
    }
}
