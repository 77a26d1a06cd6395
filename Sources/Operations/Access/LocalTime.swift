package import FoundationEssentials
import Glibc

package enum LocalTime {
    /// `2026-12-20 14:03:27`, by this machine's clock.
    package static func text(_ date: Date) -> String {
        var seconds = time_t(date.timeIntervalSince1970)
        var parts = unsafe tm()
        _ = unsafe localtime_r(&seconds, &parts)
        let day = unsafe [parts.tm_mon + 1, parts.tm_mday].map(padded)
        let time = unsafe [parts.tm_hour, parts.tm_min, parts.tm_sec].map(padded)
        return unsafe "\(parts.tm_year + 1900)-\(day.joined(separator: "-")) \(time.joined(separator: ":"))"
    }

    /// What something is called that another has taken the place of.
    static func replaced(_ name: String, at date: Date) -> String {
        // A database's name has 64 letters at most.
        "\(name.prefix(36))_replaced_\(text(date).filter { $0 != ":" }.map { $0.isNumber ? "\($0)" : "_" }.joined())"
    }

    private static func padded(_ number: Int32) -> String { number < 10 ? "0\(number)" : "\(number)" }

    /// By this machine's clock.
    ///
    /// - Parameter numbers: year, month, day, hour, minute and, where wanted, second.
    package static func date(_ numbers: [Int32]) -> Date? {
        guard numbers.count >= 5 else { return nil }
        var parts = unsafe tm()
        unsafe parts.tm_year = numbers[0] - 1900
        unsafe parts.tm_mon = numbers[1] - 1
        unsafe parts.tm_mday = numbers[2]
        unsafe parts.tm_hour = numbers[3]
        unsafe parts.tm_min = numbers[4]
        unsafe parts.tm_sec = numbers.count > 5 ? numbers[5] : 0
        unsafe parts.tm_isdst = -1
        let seconds = unsafe mktime(&parts)
        return seconds == -1 ? nil : Date(timeIntervalSince1970: Double(seconds))
    }
}
