import Glibc
import Operations
import Synchronization

/// Handles Ctrl-C. The first interrupt requests a stop after the current step, and the second exits immediately.
struct Interrupts: Interruption {
    /// The number of interrupts so far. It is a static atomic because a signal handler can only use global state.
    private static let count = Atomic(0)

    private static let watches = Atomic(false)

    /// - Parameter isWatching: whether an interrupt only stops watching work that continues on the hosts. The command
    ///   then prints its own message.
    init(isWatching: Bool = false) {
        Self.watches.store(isWatching, ordering: .relaxed)
        signal(SIGINT) { _ in
            guard Interrupts.count.wrappingAdd(1, ordering: .relaxed).newValue == 1 else { _exit(130) }
            let isWatching = Interrupts.watches.load(ordering: .relaxed)
            let advice = "\nstopping after the current step; press Ctrl-C again to stop immediately\n"
            Terminal.writeDirectly(isWatching ? "\n" : advice)
        }
    }

    /// Records that all work has started, so an interrupt now only stops the progress display.
    func watch() { Self.watches.store(true, ordering: .relaxed) }

    static var hasArrived: Bool { Self.count.load(ordering: .relaxed) > 0 }

    var stopping: Bool { Self.hasArrived }
}
