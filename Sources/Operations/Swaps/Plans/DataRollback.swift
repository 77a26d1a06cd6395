import DataStores
import EngineTypes
import Estate
import Planning
import Systems
import Workspace

/// Rolls back an image update together with the stack's data. Copies of the data are named after the restore point, so
/// a rerun finds them and resumes an interrupted rollback.
struct DataRollback: Workflow {
    /// A volume or database that remains to be rolled back.
    private struct Part: Sendable {
        var store: any ReplaceableStore
        var work: ItemRollback
        /// The backup to restore, or nil if the data does not come from a backup.
        var restore: BackupRestore?

        var name: String { work.replacement.name }
    }

    /// Puts the previous image back. It comes last, so that the services can start as they were if the first swap of
    /// data is refused.
    private struct ImageStep: SwapStep {
        let rollback: DataRollback
        /// The work on the data that the operator has seen.
        let agreed: [ItemRollback]

        private var name: String { rollback.unit.name }

        func check(via access: SwapAccess) async throws {
            let now = try await UpdateClient(context: access.context, hosts: access.hosts).units(name).first?.last
            let remaining: [ItemRollback] = try await rollback.remainingParts(access.store).map(\.work)
            guard now?.mark == rollback.point, now?.to == rollback.last.to, remaining == agreed else {
                throw SwapPlan.outdated(name, refusal: DataRollback.refusal)
            }
        }

        func exchange(via access: SwapAccess) async throws -> SwapResult {
            let client = UpdateClient(context: access.context, hosts: access.hosts)
            try await client.rollBackImage(name, from: rollback.last)
            return .changed(nil)
        }
    }

    private static let refusal = "nothing was rolled back"

    let context: OperationContext
    let unit: UpdateStatus
    let last: UpdateStatus.Last
    let point: RestorePoint

    private var backups: BackupClient { BackupClient(context) }

    func plan() async throws -> SwapPlan {
        let design = try await workspace.intent()
        let stacks: [String] = ([unit.stack] + design.stacks(writingTo: point.items)).unique
        let swap = PendingSwap.rollback(of: unit.name, items: point.items, stacks: stacks)
        return try await withStoreAccess { access in
            let services = try await access.services()
            let hold = try ServiceHold(for: swap, among: services) { (all: [Docker.Service]) -> [String] in
                all.filter { swap.affects($0) && !$0.isJob }.map(\.spec.name)
            }
            if hold.earlier == nil { try point.requireCoverage(of: unit, among: services) }
            let kept: String = point.items.map { replacement(of: $0.name).aside }.joined(separator: ", ")
            return SwapPlan(
                subject: unit.name,
                command: "trivet update rollback --with-data",
                question: "Roll back, without the data written since then?",
                refusal: Self.refusal,
                steps: try await steps(access),
                hold: hold,
                notes: [
                    "  - stopped meanwhile: \(hold.names.joined(separator: ", "))",
                    "  + the newer data is kept in \(kept)",
                    "Trivet cannot tell a migration's writes from those of users. Look for their work in the kept data.",
                ],
                outcome:
                    "\(unit.name) is rolled back with its data (\(versions)). To remove the newer data, run \(removals).",
                event: "trivet update back --with-data"
            )
        }
    }

    private func steps(_ access: StoreAccess) async throws -> [any SwapStep] {
        let parts = try await withBackups(remainingParts(access))
        let snapshots = parts.compactMap { (part: Part) -> CopyStep.Snapshot? in
            guard case .snapshot(let command) = part.work.source else { return nil }
            return CopyStep.Snapshot(volume: part.name, copying: command)
        }
        let image = "  ~ \(unit.name): the image that it had before \(LocalTime.text(point.time)) (\(versions))"
        let copy = CopyStep(lines: [image], snapshots: snapshots, restores: parts.compactMap(\.restore))
        var steps: [any SwapStep] = [copy]
        for part in parts {
            let replacement = part.work.replacement
            let advice: String =
                "remove that obstacle, then run the same command again. Or pause the services, and run "
                + "`trivet db dump \(replacement.other) | trivet db load \(part.name) --root` and "
                + "`trivet update rollback \(unit.name)`"
            let text: String? = try await describe(part, access)
            let role = ReplacementStep.Role.part(obstacleAdvice: advice)
            steps.append(ReplacementStep(replacement, in: part.store, role: role, losses: .ignored, text: text))
        }
        steps.append(ImageStep(rollback: self, agreed: parts.map(\.work)))
        return steps
    }

    /// The change of versions, such as `1.43 → 1.39`. Builds of the same tag are named by their digests.
    private var versions: String {
        let images = [ImageReference(last.to), ImageReference(last.from)]
        let isSameTag = images[0].version == images[1].version
        let names: [String] = images.map { image in
            guard isSameTag, let digest = image.digest else { return image.version }
            return "build \(digest.dropFirst(7).prefix(7))"
        }
        return names.joined(separator: " → ")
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
                parts.append(Part(store: store, work: work))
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
            else { throw lost(part.name, "it has no backup of that day, or its binary logs have expired") }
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
        let backupTime = part.store.replaysChanges ? nil : part.restore?.snapshot.time
        let origin = backupTime.map { "its backup of \(LocalTime.text($0))" } ?? "its state before the update"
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
                "run `trivet update rollback \(unit.name)`, then `trivet restore \(name) --replace --at TIME` with a time from `trivet backup list`"
        )
    }
}

extension RestorePoint {
    /// Throws if the stack now has data that no restore point covers. A point does not list such data as omitted if it
    /// was taken by an earlier version of Trivet, or before the upgrade's first deployment of the stack.
    fileprivate func requireCoverage(of unit: UpdateStatus, among services: [Docker.Service]) throws {
        var current = self
        current.noteOmissions(of: services.filter { $0.spec.labels?[Labels.stack] == unit.stack })
        if let refusal = current.refusalOfRollback(of: unit.name, in: unit.stack) { throw refusal }
    }
}

extension UpdateClient {
    package func rollBack(_ name: String, withData: Bool) async throws {
        let unit = try await unit(name, otherwise: "had no update since its image was deployed") {
            $0.last != nil
        }
        guard let last = unit.last else { return }
        if withData, let mark = last.mark {
            if let refusal = mark.refusalOfRollback(of: unit.name, in: unit.stack) { throw refusal }
            return try await DataRollback(context: context, unit: unit, last: last, point: mark).plan().run(in: context)
        }
        if withData {
            let services: [Docker.Service] = try await withStoreAccess { try await $0.services() }
            try RestorePoint(time: last.began).requireCoverage(of: unit, among: services)
        }
        try await rollBackImage(unit.name, from: last)
        say("\(unit.name) runs the image that it had before \(LocalTime.text(last.began))")
    }
}
