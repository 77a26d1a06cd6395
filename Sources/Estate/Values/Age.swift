/// Formats durations for display in tables.
package enum Age {
    /// Formats a duration in a single unit, such as `12 s`, `5 min`, `3 h` or `2 d`.
    package static func text(_ seconds: Int) -> String {
        switch seconds {
        case ..<120: "\(seconds) s"
        case ..<7200: "\(seconds / 60) min"
        case ..<172_800: "\(seconds / 3600) h"
        default: "\(seconds / 86400) d"
        }
    }
}
