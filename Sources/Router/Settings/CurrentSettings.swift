import Synchronization

/// Gives thread-safe access to the current settings, for tasks that run outside the workers' event loops.
final class CurrentSettings: Sendable {
    private let current: Mutex<LoadedRouterSettings>

    init(_ rules: LoadedRouterSettings) { current = Mutex(rules) }

    var rules: LoadedRouterSettings { current.withLock { $0 } }

    func put(_ rules: LoadedRouterSettings) { current.withLock { $0 = rules } }
}
