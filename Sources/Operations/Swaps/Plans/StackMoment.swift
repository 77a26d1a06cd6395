import DataStores
import EngineTypes
import FoundationEssentials
import Planning
import Systems

/// The backups and snapshots that show a stack at the latest possible moment. It performs no I/O.
struct StackMoment: Sendable {
    let backup: StackBackup
    /// Explanations for data that has a backup, but is left out.
    let remarks: [String]

    /// - Parameters:
    ///   - limit: the latest time, or nil for the newest backup.
    ///   - isForCopy: whether a copy of the stack starts from it. A copy loads no dump of a stack's own server, and can
    ///     keep only automatic snapshots from being removed.
    init(_ survey: StackSurvey, notAfter limit: Date?, isForCopy: Bool = false) throws {
        let all = survey.sources.adding(to: survey.backups, isForTime: limit != nil).filter { snapshot in
            let isUsable: Bool = !isForCopy || snapshot.cephSnapshot.map(VolumePast.isOfAllVolumes) ?? true
            return isUsable && snapshot.time <= limit ?? .distantFuture
        }
        let contents = StackContents(survey, from: all, loadsDumps: !isForCopy)
        let histories = contents.items.map { item in
            StackBackup.History(of: item, among: all) { [hosts = survey.report.hosts] time in
                guard let store = item.store, store.replaysChanges else { return false }
                return store.canReachLaterMoments(from: time, on: hosts)
            }
        }
        guard let backup = StackBackup(histories, notAfter: limit.map { min($0, Date()) }) else {
            let time = limit.map { " from \(LocalTime.text($0)) or earlier" } ?? ""
            throw Failure(
                .invalid,
                histories.isEmpty
                    ? "the stack \(survey.data.stack) has no volumes or databases"
                    : "there is no backup of the stack \(survey.data.stack)\(time)",
                next: "run `trivet backup list` to see all backups"
            )
        }
        self.backup = backup
        remarks = contents.remarks
    }
}
