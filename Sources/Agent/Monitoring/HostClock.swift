import Hosts

/// Detects whether this host controls its own clock.
enum HostClock {
    /// Whether chrony runs with `-x` and cannot set the clock. This happens in a container, which uses the underlying
    /// machine's clock.
    static func isForeign(pidFile: String = "/run/chrony/chronyd.pid", processes: String = "/proc") -> Bool {
        guard let process = HostFile.text(pidFile)?.trimmed, !process.isEmpty,
            let words = HostFile.text("\(processes)/\(process)/cmdline")
        else { return false }
        return words.split(separator: "\0").contains("-x")
    }
}
