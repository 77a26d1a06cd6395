/// Whether backups and notifications are configured on a host.
package struct Safeguards: Sendable, Equatable, Codable {
    package var hasBackups: Bool
    package var hasMonitoring: Bool
    /// Whether alerts have a receiver, or nil if the host runs no Alertmanager.
    package var hasReceiver: Bool?

    package init(hasBackups: Bool, hasMonitoring: Bool, hasReceiver: Bool?) {
        self.hasBackups = hasBackups
        self.hasMonitoring = hasMonitoring
        self.hasReceiver = hasReceiver
    }
}

extension EstateStatus {
    /// Warnings that nothing is backed up or that nobody would be alerted. They do not affect the verdict.
    package var missingSafeguards: [String] {
        let reports: [Safeguards] = hosts.compactMap(\.safeguards)
        guard !reports.isEmpty else { return [] }
        var warnings: [String] = []
        if !reports.contains(where: \.hasBackups) {
            warnings.append("Nothing is backed up. Add `backup:` to the estate file, then run `trivet backup init`.")
        }
        let receivers: [Bool] = reports.compactMap(\.hasReceiver)
        if !reports.contains(where: \.hasMonitoring) {
            warnings.append("Nobody would be alerted. Replace `monitoring: off` with `notify:` in the estate file.")
        } else if !receivers.isEmpty, !receivers.contains(true) {
            warnings.append("Nobody would be alerted. Add `notify:` to the estate file, then run `trivet apply`.")
        }
        return warnings
    }
}
