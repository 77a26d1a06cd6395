extension HostReboot.Step {
    /// Returns a wait step if this step would stop MariaDB while it has unfinished work, which `databaseWork`
    /// describes. Otherwise returns this step.
    package func deferred(for databaseWork: String?) -> HostReboot.Step {
        guard let databaseWork, self == .upgrade || self == .reboot else { return self }
        return .wait(databaseWork)
    }
}
