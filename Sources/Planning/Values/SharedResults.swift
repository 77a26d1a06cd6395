/// Runs each query once, and gives its result or error to all callers, including those that arrive while it runs.
package actor SharedResults<Value: Sendable> {
    private enum Entry {
        case pending([CheckedContinuation<Value, any Error>])
        case known(Result<Value, any Error>)
    }

    private var entries: [String: Entry] = [:]

    package init() {}

    package func value(for key: String = "", _ query: @Sendable () async throws -> Value) async throws -> Value {
        switch entries[key] {
        case .known(let result): return try result.get()
        case .pending(let waiting):
            return try await withCheckedThrowingContinuation { entries[key] = .pending(waiting + [$0]) }
        case nil:
            entries[key] = .pending([])
            let result: Result<Value, any Error>
            do { result = .success(try await query()) } catch { result = .failure(error) }
            if case .pending(let waiting)? = entries[key] { for one in waiting { one.resume(with: result) } }
            entries[key] = .known(result)
            return try result.get()
        }
    }
}
