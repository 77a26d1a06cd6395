import FoundationEssentials
import Glibc

/// The time zone of this host.
enum LocalZone {
    /// Returns the offset from UTC in seconds, positive to the east.
    static func offset(at now: Date) -> Int {
        var seconds = time_t(now.timeIntervalSince1970)
        var parts = unsafe tm()
        _ = unsafe localtime_r(&seconds, &parts)
        return unsafe Int(parts.tm_gmtoff)
    }
}
