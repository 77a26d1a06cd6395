extension HostReboot.Step {
    /// Replaces a step that would stop MariaDB by a wait, while the database has work to finish.
    package func deferred(for databaseWork: String?) -> HostReboot.Step {
        guard let databaseWork, self == .upgrade || self == .reboot else { return self }
        return .wait(databaseWork)
    }
}
