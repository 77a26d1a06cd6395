import FoundationEssentials
import Platform

enum DockerTime {
    /// Parses a timestamp of Docker's API. Returns nil for the year 1, which stands for "never".
    static func parse(_ text: String) -> Date? { LogTime(text)?.date }
}
