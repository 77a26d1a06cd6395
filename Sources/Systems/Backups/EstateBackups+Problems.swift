import EngineTypes
import Estate
package import FoundationEssentials
package import Planning

/// The messages about backups in `trivet backup`, `trivet status` and the console.
extension EstateBackups {
    /// Describes failed, partial and late backups, failed maintenance, and data without a reliable backup. Any of these
    /// makes the estate unhealthy.
    package func problems(now: Date) -> [String] {
        guard let settings else { return [] }
        if awaitsSetup { return ["backups are not set up yet: run `\(Self.setup)`"] }
        if let problem = listing?.problem {
            let cause = BackupRecord.oneLine(problem)
            return ["the backups at \(settings.target) cannot be read, see `trivet backup init`: \(cause)"]
        }
        let schedule = BackupSchedule(settings: settings)
        let maintenance = [records.filter { $0.job == .tidy }, records.filter(\.isCheck)].compactMap { records in
            records.max { $0.began < $1.began }.flatMap { last in
                last.cause.map { "\(last.job) failed on \(last.host): \($0)" }
            }
        }
        return items.compactMap { problem(of: $0, schedule, now: now) } + maintenance + gaps
    }

    /// The problems that only say that some data has no reliable backup. They last until the operator acts.
    package var gaps: [String] { unsaved + inconsistent }

    /// Things that the operator should know although the backups work.
    package var warnings: [String] {
        let place = placeWarning.map { [$0] } ?? []
        let ofItems: [String] = items.flatMap(warnings(of:))
        let waits = records.compactMap { record in record.lockWait.map { "\(record.job) on \(record.host) is \($0)" } }
        return [place, ofItems, undumpedWarnings, waits, suspensionWarnings].flatMap(\.self)
    }

    /// Names the data that is not backed up, although the estate file does not exclude it.
    package var unsaved: [String] { hosts.flatMap { $0.unsaved ?? [] }.unique }

    /// A sentence for each item whose last backup does not show it at one moment.
    private var inconsistent: [String] {
        items.compactMap { (item: BackupItem) -> String? in
            attempts(at: item).last(where: \.isComplete)?.inconsistency.map { "backup of \(item): \($0)" }
        }
    }

    /// A sentence for each host that does not respond, and may have data that no other host has.
    package var silentHosts: [String] {
        guard settings?.hostData != nil || items.contains(where: { $0 != $0.withoutHost }) else { return [] }
        return missing.keys.sorted().map { "\($0) does not respond, so the files on its own disks are not backed up" }
    }

    private var suspensionWarnings: [String] {
        items.compactMap { item in
            suspension(of: item).map { "\(item) is not backed up until \($0.title) has finished: run `\($0.command)`" }
        }
    }

    package var undumpedWarnings: [String] { hosts.flatMap { $0.undumped ?? [] }.map(\.warning).unique }

    /// A warning if the repository would be lost together with the estate, and nil otherwise.
    package var placeWarning: String? {
        guard let settings, listing?.isOnOwnDisks == true || settings.isInsideEstate == true else { return nil }
        return BackupTarget.insideWarning(settings.target)
    }

    private func warnings(of item: BackupItem) -> [String] {
        let last = attempts(at: item).last(where: \.isComplete)
        let isCurrent = last.map { $0.lastMoment >= saved(item) ?? .distantPast } ?? false
        let ofBackup: [String] = ((isCurrent ? last?.warnings : nil) ?? []).filter { $0 != last?.inconsistency }
        var ofTest = proof(of: item)?.warnings ?? []
        if let test = proof(of: item), test.isUntested { ofTest.append(BackupRecord.oneLine(test.problem ?? "")) }
        return ofBackup.map { "backup of \(item): \($0)" } + ofTest.map { "restore test of \(item): \($0)" }
    }

    /// Describes the age of the item's last complete backup.
    package func lastGoodBackup(of item: BackupItem, now: Date) -> String {
        guard let time = saved(item) else { return "there is no good backup of it" }
        return "the last good backup is from \(Age.text(max(0, Int(now.timeIntervalSince(time))))) ago"
    }

    /// Whether the backup failed only because the item no longer exists. Other hosts may still list it for some minutes.
    private func isRemoved(_ item: BackupItem, after failure: BackupRecord) -> Bool {
        let isStillListed = hosts.contains { $0.host == failure.host && $0.offers.contains(item) }
        return failure.status == BackupCommands.Status.missing && !isStillListed
    }

    private func problem(of item: BackupItem, _ schedule: BackupSchedule, now: Date) -> String? {
        if running(item) == nil {
            if let failure = failure(of: item), !isRemoved(item, after: failure), let cause = failure.cause {
                return "backing up \(item) failed on \(failure.host): \(cause); \(lastGoodBackup(of: item, now: now))"
            }
            if !partials(of: item).isEmpty {
                return "the newest backup of \(item) is partial; \(lastGoodBackup(of: item, now: now))"
            }
        }
        if let test = proof(of: item), !test.isUntested, let cause = test.cause {
            return "the backup of \(item) could not be restored: \(cause)"
        }
        guard schedule.isLate(item, in: self, now: now), let time = saved(item) else { return nil }
        let hours = Int(now.timeIntervalSince(time) / 3600)
        return "\(item) was last backed up \(hours < 72 ? "\(hours) h" : "\(hours / 24) days") ago"
    }
}
