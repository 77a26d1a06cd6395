import Synchronization

/// Gives thread-safe access to the current settings, for tasks that run outside the workers' event loops.
final class CurrentSettings: Sendable {
    private let current: Mutex<Rules>

    init(_ rules: Rules) { current = Mutex(rules) }

    var rules: Rules { current.withLock { $0 } }

    func put(_ rules: Rules) { current.withLock { $0 = rules } }
}
