/// Whether backups and notifications are configured on a host.
package struct Safeguards: Sendable, Equatable, Codable {
    package var hasBackups: Bool
    package var hasMonitoring: Bool
    /// Whether alerts have a receiver, or nil if the host runs no Alertmanager.
    package var hasReceiver: Bool?
    /// Whether the estate file has `backup: off`. Older agents do not report it.
    package var waivesBackups: Bool?
    /// Whether the estate file has `notify: off`. Older agents do not report it.
    package var waivesAlerts: Bool?

    package init(hasBackups: Bool, hasMonitoring: Bool, hasReceiver: Bool?) {
        self.hasBackups = hasBackups
        self.hasMonitoring = hasMonitoring
        self.hasReceiver = hasReceiver
    }

    static let noBackups =
        "Nothing is backed up. Add `backup:` to the estate file and run `trivet backup init`, or apply `backup: off`."
    static let noAlerts =
        "Nobody would be alerted. Add `notify:` or `notify: off` to the estate file, then run `trivet apply`."
}

extension [Safeguards] {
    private var lacksBackups: Bool { !isEmpty && !contains(where: \.hasBackups) }
    private var lacksMonitoring: Bool { !isEmpty && !contains(where: \.hasMonitoring) }

    private var lacksReceiver: Bool {
        let receivers: [Bool] = compactMap(\.hasReceiver)
        return !lacksMonitoring && !receivers.isEmpty && !receivers.contains(true)
    }

    /// The safeguards that are missing, although the estate file does not turn them off.
    var problems: [String] {
        var problems: [String] = []
        if lacksBackups, allSatisfy({ $0.waivesBackups == false }) { problems.append(Safeguards.noBackups) }
        if lacksReceiver, allSatisfy({ $0.waivesAlerts == false }) { problems.append(Safeguards.noAlerts) }
        return problems
    }

    fileprivate var warnings: [String] {
        var warnings: [String] = []
        if lacksBackups {
            let isOff: Bool = contains { $0.waivesBackups == true }
            warnings.append(isOff ? "Nothing is backed up, because of `backup: off`." : Safeguards.noBackups)
        }
        if lacksMonitoring { warnings.append("Nobody would be alerted, because of `monitoring: off`.") }
        if lacksReceiver {
            let isOff: Bool = contains { $0.waivesAlerts == true }
            warnings.append(isOff ? "Nobody would be alerted, because of `notify: off`." : Safeguards.noAlerts)
        }
        return warnings
    }
}

extension EstateStatus {
    /// Warnings that nothing is backed up or that nobody would be alerted, unless the verdict has them as problems.
    package var missingSafeguards: [String] {
        let reports: [Safeguards] = hosts.compactMap(\.safeguards)
        return reports.warnings.filter { !verdict.problems.contains($0) }
    }
}

extension Verdict {
    /// The problems without missing backups and alerts, which are no reason to postpone a change.
    package var faults: [String] {
        let lasting: [String] = [Safeguards.noBackups, Safeguards.noAlerts] + (gaps ?? [])
        return problems.filter { !lasting.contains($0) }
    }
}
