import Glibc
import Synchronization

/// The factor by which this process multiplies its timeouts, for hosts that are much slower than a typical server.
///
/// It comes from the estate's `timeout_factor` or from the environment. Callers specify timeouts for a normal server.
/// The few functions that enforce a timeout apply the factor, so no caller has to pass it along.
package enum TimeoutFactor {
    package static let variable = "TRIVET_TIMEOUT_FACTOR"
    package static let allowed = 1...20

    /// Overrides the process-wide timeout factor within one task.
    @TaskLocal package static var override: Int?
    private static let stored = Atomic(fromEnvironment())

    package static var current: Int { override ?? stored.load(ordering: .relaxed) }

    /// Adopts an estate's timeout factor, unless the environment sets a larger one.
    package static func raise(to factor: Int) { stored.max(factor, ordering: .relaxed) }

    package static func stretch(_ seconds: Double) -> Double { seconds * Double(current) }
    package static func stretch(_ duration: Duration) -> Duration { duration * current }

    private static func fromEnvironment() -> Int {
        guard let text = unsafe getenv(variable), let factor = Int(unsafe String(cString: text)) else { return 1 }
        return min(max(factor, allowed.lowerBound), allowed.upperBound)
    }
}
