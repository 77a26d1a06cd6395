import Synchronization

/// Passes bytes from one task to another. It holds only a few pieces, so a slow reader slows the writer down.
package final class BytePipe: Sendable {
    private static let capacity = 8

    private let pieces = AsyncStream<Result<[UInt8]?, any Error>>.makeStream()
    /// Has one element for each piece that the pipe has room for.
    private let room = AsyncStream<Void>.makeStream()
    private let writersError = Mutex<(any Error)?>(nil)

    private init() { for _ in 0..<Self.capacity { room.continuation.yield() } }

    /// Runs both ends of a new pipe. If both fail, it throws the error of the one that failed first.
    package static func connect<Value: Sendable>(
        _ writer: @escaping @Sendable (BytePipe) async throws -> Void,
        to reader: (BytePipe) async throws -> Value
    ) async throws -> Value {
        let pipe = BytePipe()
        return try await withThrowingTaskGroup(of: Void.self, returning: Value.self) { group in
            group.addTask { await pipe.fill(by: writer) }
            defer { group.cancelAll() }
            do { return try await reader(pipe) } catch { throw pipe.writersError.withLock { $0 } ?? error }
        }
    }

    private func fill(by writer: @Sendable (BytePipe) async throws -> Void) async {
        do {
            try await writer(self)
            pieces.continuation.yield(.success(nil))
        } catch {
            writersError.withLock { $0 = error }
            pieces.continuation.yield(.failure(error))
        }
    }

    package func write(_ bytes: [UInt8]) async throws {
        for await _ in room.stream {
            pieces.continuation.yield(.success(bytes))
            return
        }
        throw CancellationError()
    }

    /// Returns the next bytes, or nil once the writer has succeeded. Throws if it has failed.
    package func read() async throws -> [UInt8]? {
        for await piece in pieces.stream {
            // The end stays in the pipe, so that it can be read again.
            if case .success(.some) = piece { room.continuation.yield() } else { pieces.continuation.yield(piece) }
            return try piece.get()
        }
        throw CancellationError()
    }
}
