import Glibc
import Synchronization

/// The factor by which this process stretches its timeouts, for hosts that are much slower than a rented server.
///
/// It comes from the estate's `timeout_factor` or from the environment. Callers name timeouts for a normal server. The few functions
/// that enforce a timeout stretch it, so no caller has to pass the factor along.
package enum TimeoutFactor {
    package static let variable = "TRIVET_TIMEOUT_FACTOR"
    package static let allowed = 1...20

    /// Takes the place of the process's factor within one task.
    @TaskLocal package static var override: Int?
    private static let stored = Atomic(fromEnvironment())

    package static var current: Int { override ?? stored.load(ordering: .relaxed) }

    /// Adopts an estate's factor, unless the environment has asked for a larger one.
    package static func raise(to factor: Int) { stored.max(factor, ordering: .relaxed) }

    package static func stretch(_ seconds: Double) -> Double { seconds * Double(current) }
    package static func stretch(_ duration: Duration) -> Duration { duration * current }

    private static func fromEnvironment() -> Int {
        guard let text = unsafe getenv(variable), let factor = Int(unsafe String(cString: text)) else { return 1 }
        return min(max(factor, allowed.lowerBound), allowed.upperBound)
    }
}
