import Estate
import FoundationEssentials
import Glibc

/// The estate's time zone, which the agent's unit sets in `TZ`, or else the time zone of this host.
enum LocalZone {
    static let rules = ZoneRules { LocalZone.offset(at: Date(timeIntervalSince1970: Double($0))) }

    /// Returns the offset from UTC in seconds, positive to the east.
    static func offset(at now: Date) -> Int {
        var seconds = time_t(now.timeIntervalSince1970)
        var parts = unsafe tm()
        _ = unsafe localtime_r(&seconds, &parts)
        return unsafe Int(parts.tm_gmtoff)
    }
}
