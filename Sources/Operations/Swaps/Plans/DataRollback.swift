import AgentAPI
import DataStores
import EngineTypes
import Estate
import Planning
import Systems
import Workspace

/// Rolls a stack or an update back together with the stack's data. Copies of the data are named after the restore point, so
/// a rerun finds them and resumes an interrupted rollback.
struct DataRollback: Workflow {
    /// A volume or database that remains to be rolled back.
    private struct Part: Sendable {
        var store: any ReplaceableStore
        var work: ItemRollback
        /// The backup or snapshot to restore, or nil if an earlier attempt has done that.
        var restore: BackupRestore?

        var name: String { work.replacement.name }
    }

    /// The release or image that comes back with the data.
    struct Version: Sendable {
        /// The stack, or the service of an update.
        var subject: String
        var stack: String
        /// The number of the release, or nil for the image before an update.
        var release: Int?
        /// The change for the plan and for the outcome.
        var line: String
        var summary: String
        /// Throws if the version can no longer be restored as planned.
        var check: @Sendable (SwapAccess) async throws -> Void
        var restore: @Sendable (SwapAccess) async throws -> Void

        /// The command that restores the version without the data.
        var command: String {
            release.map { "trivet rollback \(stack) --to \($0)" } ?? "trivet update rollback \(subject)"
        }
    }

    /// Puts the earlier version back. It comes last, so that the services can start as they were if the first swap of
    /// data is refused.
    private struct VersionStep: SwapStep {
        let rollback: DataRollback
        /// The work on the data that the operator has seen.
        let agreed: [ItemRollback]

        func check(via access: SwapAccess) async throws {
            try await rollback.version.check(access)
            guard try await rollback.remainingParts(access.store).map(\.work) == agreed else {
                throw SwapPlan.outdated(rollback.version.subject, refusal: DataRollback.refusal)
            }
        }

        func exchange(via access: SwapAccess) async throws -> SwapResult {
            try await rollback.version.restore(access)
            return .changed(nil)
        }
    }

    fileprivate static let refusal = "nothing was rolled back"

    let context: OperationContext
    let version: Version
    let point: RestorePoint

    private var backups: BackupClient { BackupClient(context) }

    func plan() async throws -> SwapPlan {
        let writers: [String] = try await writers()
        let stacks: [String] = ([version.stack] + writers).unique
        let swap = PendingSwap.rollback(of: version.subject, to: version.release, items: point.items, stacks: stacks)
        return try await withStoreAccess { access in
            let services = try await access.services()
            let hold = try ServiceHold(for: swap, among: services) { (all: [Docker.Service]) -> [String] in
                all.filter { swap.affects($0) && !$0.isJob }.map(\.spec.name)
            }
            if hold.earlier == nil { try point.requireCoverage(for: version, among: services) }
            let kept: String = point.items.map { replacement(of: $0.name).aside }.joined(separator: ", ")
            return SwapPlan(
                subject: version.subject,
                command: "trivet \(version.release == nil ? "update " : "")rollback --with-data",
                question: "Roll back, without the data written since then?",
                refusal: Self.refusal,
                steps: try await steps(access, isResumed: hold.earlier != nil),
                hold: hold,
                notes: [
                    "  - stopped meanwhile: \(hold.names.joined(separator: ", "))",
                    "  + the newer data is kept in \(kept)",
                    "Trivet cannot tell a migration's writes from those of users. Look for their work in the kept data.",
                ],
                outcome:
                    "\(version.subject) is rolled back with its data (\(version.summary)). To remove the newer data, run \(removals).",
                event: version.release == nil ? "trivet update back --with-data" : nil
            )
        }
    }

    /// Returns the stacks that have a password for one of the restore point's databases. A stack's rollback asks the
    /// hosts, because it must work while the stacks' files are missing or broken.
    private func writers() async throws -> [String] {
        guard version.release != nil else { return try await workspace.intent().stacks(writingTo: point.items) }
        return try await withStoreAccess { try await $0.hosts.ask(ImageUpdatesAPI.settings) }
            .filter { $0.items.contains(where: point.items.contains) }.map(\.stack)
    }

    private func steps(_ access: StoreAccess, isResumed: Bool) async throws -> [any SwapStep] {
        let parts = try await withBackups(remainingParts(access))
        if parts.isEmpty, !point.items.isEmpty, !isResumed, version.release != nil {
            throw Failure(
                .refused,
                "the data of \(version.stack) has been rolled back to \(LocalTime.text(point.time)) before",
                next: "to do that again, first remove the data that was set aside then, with \(removals)"
            )
        }
        let copy = CopyStep(lines: ["  ~ \(version.line)"], restores: parts.compactMap(\.restore))
        var steps: [any SwapStep] = [copy]
        for part in parts {
            let replacement = part.work.replacement
            let advice: String =
                "remove that obstacle, then run the same command again. Or pause the services, and run "
                + "`trivet db dump \(replacement.other) | trivet db load \(part.name) --root` and "
                + "`\(version.command)`"
            let text: String? = try await describe(part, access)
            let role = ReplacementStep.Role.part(obstacleAdvice: advice)
            steps.append(ReplacementStep(replacement, in: part.store, role: role, losses: .ignored, text: text))
        }
        steps.append(VersionStep(rollback: self, agreed: parts.map(\.work)))
        return steps
    }

    private var removals: String {
        let commands = point.items.compactMap {
            $0.replaceableStore?.removalCommand(for: replacement(of: $0.name).aside)
        }
        return commands.map { "`\($0)`" }.joined(separator: " and ")
    }

    private func replacement(of name: String) -> Replacement {
        let stamp = SnapshotRotation.stamp(point.time).filter(\.isNumber)
        return Replacement(name: name, other: "\(name)_before_\(stamp)", aside: "\(name)_after_\(stamp)")
    }

    private func remainingParts(_ access: StoreAccess) async throws -> [Part] {
        var parts: [Part] = []
        for store in AllStores.replaceable {
            for name in point.items.names(of: store.kind) {
                guard let work = try await store.remainingRollback(replacement(of: name), to: point, via: access) else {
                    continue
                }
                var part = Part(store: store, work: work)
                if work.source == .snapshot {
                    part.restore = restore(
                        of: part,
                        from: .init(cephSnapshot: point.snapshot, of: [name], at: point.time)
                    )
                }
                parts.append(part)
            }
        }
        return parts
    }

    /// Finds the newest backup before the restore point for each part that needs one.
    private func withBackups(_ parts: [Part]) async throws -> [Part] {
        guard parts.contains(where: { $0.work.source == .backup }) else { return parts }
        let snapshots = try await backups.snapshots().filter { $0.time <= point.time }
        let hosts = try await backups.report().hosts
        return try parts.map { part in
            guard part.work.source == .backup else { return part }
            guard let restore = snapshots.lazy.compactMap({ restore(of: part, from: $0) }).first,
                part.store.canReachLaterMoments(from: restore.snapshot.time, on: hosts)
            else { throw lost(part.name, "it has no backup of that day, or its log of changes has expired") }
            return Part(store: part.store, work: part.work, restore: restore)
        }
    }

    private func restore(of part: Part, from snapshot: Restic.Snapshot) -> BackupRestore? {
        let items = snapshot.tags.compactMap(BackupItem.init)
        guard let item = items.first(where: { $0.kind == part.store.kind && $0.volume == part.name }) else {
            return nil
        }
        return BackupRestore(
            item: item,
            snapshot: snapshot,
            into: part.work.replacement.other,
            until: part.store.replaysChanges ? point.time : nil
        )
    }

    private func describe(_ part: Part, _ access: StoreAccess) async throws -> String? {
        guard part.work.isInPlace else { return nil }
        let backupTime = part.store.replaysChanges || part.work.source == .snapshot ? nil : part.restore?.snapshot.time
        let origin =
            backupTime.map { "its backup of \(LocalTime.text($0))" } ?? "its state of \(LocalTime.text(point.time))"
        do {
            let writes = try await part.store.writes(
                to: part.name,
                since: backupTime ?? point.time,
                in: point,
                via: access
            )
            return "\(part.store.kind.noun) \(part.name): \(origin); \(writes)"
        } catch is SnapshotExpired {
            throw lost(part.name, "its snapshot has expired")
        }
    }

    private func lost(_ name: String, _ why: String) -> Failure {
        Failure(
            .refused,
            "\(name) cannot be restored to \(LocalTime.text(point.time)): \(why)",
            next:
                "run `\(version.command)`, then `trivet restore \(name) --replace --at TIME` with a time from `trivet backup list`"
        )
    }
}

extension RestorePoint {
    /// Throws if the stack now has data that no restore point covers. A point does not list such data as omitted if it
    /// was taken by an earlier version of Trivet, or before the upgrade's first deployment of the stack.
    fileprivate func requireCoverage(for version: DataRollback.Version, among services: [Docker.Service]) throws {
        var current = self
        current.noteOmissions(of: services.filter { $0.spec.labels?[Labels.stack] == version.stack })
        for point in [self, current] {
            if let refusal = point.refusalOfRollback(of: version.subject, in: version.stack, by: version.command) {
                throw refusal
            }
        }
    }
}

extension UpdateClient {
    package func rollBack(_ name: String, withData: Bool) async throws {
        let unit = try await unit(name, otherwise: "had no update since its image was deployed") {
            $0.last != nil
        }
        guard let last = unit.last else { return }
        let version = DataRollback.Version.image(before: last, of: unit)
        if withData, let mark = last.mark {
            return try await DataRollback(context: context, version: version, point: mark).plan().run(in: context)
        }
        if withData {
            let services: [Docker.Service] = try await withStoreAccess { try await $0.services() }
            try RestorePoint(time: last.began).requireCoverage(for: version, among: services)
        }
        try await rollBackImage(unit.name, from: last)
        say("\(unit.name) runs the image that it had before \(LocalTime.text(last.began))")
    }
}

extension DataRollback.Version {
    static func image(before last: UpdateStatus.Last, of unit: UpdateStatus) -> Self {
        let images = [ImageReference(last.to), ImageReference(last.from)]
        // Builds of the same tag are named by their digests.
        let names: [String] = images.map { image in
            guard images[0].version == images[1].version, let digest = image.digest else { return image.version }
            return "build \(digest.dropFirst(7).prefix(7))"
        }
        let change: String = names.joined(separator: " → ")
        let line =
            "\(unit.name): the image that it had before \(LocalTime.text(last.mark?.time ?? last.began)) (\(change))"
        return Self(subject: unit.name, stack: unit.stack, line: line, summary: change) { access in
            let now = try await UpdateClient(context: access.context, hosts: access.hosts).units(unit.name).first?.last
            guard now?.mark != last.mark || now?.to != last.to else { return }
            throw SwapPlan.outdated(unit.name, refusal: DataRollback.refusal)
        } restore: { access in
            try await UpdateClient(context: access.context, hosts: access.hosts).rollBackImage(unit.name, from: last)
        }
    }
}
