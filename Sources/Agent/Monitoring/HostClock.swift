import Hosts

/// Whose clock this host goes by.
enum HostClock {
    /// Whether chrony may only look at it: a container's clock is that of the machine below, which answers for it.
    static func isForeign(pidFile: String = "/run/chrony/chronyd.pid", processes: String = "/proc") -> Bool {
        guard let process = HostFile.text(pidFile)?.trimmed, !process.isEmpty,
            let words = HostFile.text("\(processes)/\(process)/cmdline")
        else { return false }
        return words.split(separator: "\0").contains("-x")
    }
}
