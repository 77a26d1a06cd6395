/// Runs one asynchronous operation at a time for each key, in the order in which they arrive.
actor KeyedLock {
    private var busy: Set<String> = []
    private var waiting: [String: [CheckedContinuation<Void, Never>]] = [:]

    nonisolated func take<Value: Sendable>(_ key: String, _ body: () async throws -> Value) async throws -> Value {
        await enter(key)
        do {
            let value = try await body()
            await leave(key)
            return value
        } catch {
            await leave(key)
            throw error
        }
    }

    private func enter(_ key: String) async {
        guard !busy.insert(key).inserted else { return }
        await withCheckedContinuation { waiting[key, default: []].append($0) }
    }

    /// Releases the lock. It passes directly to the next waiter, so that a new caller cannot jump the queue.
    private func leave(_ key: String) {
        guard var line = waiting[key], !line.isEmpty else {
            busy.remove(key)
            return
        }
        let next = line.removeFirst()
        waiting[key] = line.isEmpty ? nil : line
        next.resume()
    }
}
