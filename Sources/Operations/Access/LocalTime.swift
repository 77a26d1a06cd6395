import Escaping
package import FoundationEssentials
import Glibc

package enum LocalTime {
    /// Formats a date as `2026-12-20 14:03:27`, in the local time zone.
    package static func text(_ date: Date) -> String {
        var seconds = time_t(date.timeIntervalSince1970)
        var parts = unsafe tm()
        _ = unsafe localtime_r(&seconds, &parts)
        let day = unsafe [parts.tm_mon + 1, parts.tm_mday].map { Digits.padded($0, to: 2) }
        let time = unsafe [parts.tm_hour, parts.tm_min, parts.tm_sec].map { Digits.padded($0, to: 2) }
        return unsafe "\(parts.tm_year + 1900)-\(day.joined(separator: "-")) \(time.joined(separator: ":"))"
    }

    /// Formats a date as `2026-12-20 14:03:27 CET`, for a plan in which a wrong time zone would cost data.
    package static func zonedText(_ date: Date) -> String {
        var seconds = time_t(date.timeIntervalSince1970)
        var parts = unsafe tm()
        _ = unsafe localtime_r(&seconds, &parts)
        let zone: String = unsafe parts.tm_zone.map { unsafe String(cString: $0) } ?? "local time"
        return "\(text(date)) \(zone)"
    }

    /// Returns the timestamped name under which a replaced database or volume is kept.
    package static func replaced(_ name: String, at date: Date) -> String {
        // Truncate the name, because a database name must fit into 64 characters together with the suffix.
        "\(name.prefix(36))_replaced_\(text(date).filter { $0 != ":" }.map { $0.isNumber ? "\($0)" : "_" }.joined())"
    }

    /// Returns the seconds by which the local time is ahead of UTC at a Unix time.
    package static func offset(at unixTime: Int) -> Int {
        var seconds = time_t(unixTime)
        var parts = unsafe tm()
        _ = unsafe localtime_r(&seconds, &parts)
        return unsafe parts.tm_gmtoff
    }
}
