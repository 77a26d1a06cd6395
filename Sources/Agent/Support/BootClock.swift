/// The time since the host booted. It is unaffected by agent restarts and changes to the wall clock.
enum BootClock {
    /// The host's uptime, with a resolution of 10 ms.
    static var now: Duration {
        .seconds(HostFacts.text("/proc/uptime")?.split(separator: " ").first.flatMap { Double($0) } ?? 0)
    }

    /// Returns the uptime at which a process started, or nil if no process has this PID.
    static func start(of process: Int) -> Duration? {
        HostFacts.text("/proc/\(process)/stat").flatMap(start)
    }

    /// Parses the start time from `/proc/PID/stat`. The name in parentheses may contain spaces. It is followed by the
    /// state, 18 numbers, and the start time in hundredths of a second.
    static func start(_ stat: String) -> Duration? {
        let fields = stat.split(separator: ")").last?.split(separator: " ") ?? []
        guard fields.count > 19, let start = Int(fields[19]) else { return nil }
        return .milliseconds(start * 10)
    }
}
