import Dispatch
import Synchronization

/// Runs a limited number of blocking calls at the same time. Its own methods block too, so use it inside ``blocking``.
final class WorkerThreads: Sendable {
    private let count: Int
    private let vacancies: DispatchSemaphore
    private let firstError = Mutex<(any Error)?>(nil)

    init(count: Int) {
        self.count = count
        vacancies = DispatchSemaphore(value: count)
    }

    /// Starts `work` as soon as a thread is free. Throws instead if earlier work has failed.
    func add(_ work: @escaping @Sendable () throws -> Void) throws {
        if let error = firstError.withLock({ $0 }) { throw error }
        vacancies.wait()
        DispatchQueue(label: "trivet.worker").async {
            do { try work() } catch { self.record(error) }
            self.vacancies.signal()
        }
    }

    /// Waits for all work, and throws its first error.
    func finish() throws {
        for _ in 0..<count { vacancies.wait() }
        for _ in 0..<count { vacancies.signal() }
        if let error = firstError.withLock({ $0 }) { throw error }
    }

    private func record(_ error: any Error) {
        firstError.withLock { first in
            if first == nil { first = error }
        }
    }
}
