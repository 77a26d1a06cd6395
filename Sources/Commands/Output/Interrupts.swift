import Glibc
import Operations
import Synchronization

/// The first interrupt asks to stop after what is under way, the second ends at once.
struct Interrupts: Interruption {
    /// A signal handler can reach nothing but what is global, and may do little more than count.
    private static let count = Atomic(0)

    private static let watches = Atomic(false)

    /// - Parameter isWatching: whether nothing ends but the watching, of which its command tells.
    init(isWatching: Bool = false) {
        Self.watches.store(isWatching, ordering: .relaxed)
        signal(SIGINT) { _ in
            guard Interrupts.count.wrappingAdd(1, ordering: .relaxed).newValue == 1 else { _exit(130) }
            let isWatching = Interrupts.watches.load(ordering: .relaxed)
            Terminal.say(isWatching ? "" : "\nstopping after what is under way; once more to stop at once")
        }
    }

    /// All is begun: from now on nothing ends but the watching.
    func watch() { Self.watches.store(true, ordering: .relaxed) }

    var stopping: Bool { Self.count.load(ordering: .relaxed) > 0 }
}
