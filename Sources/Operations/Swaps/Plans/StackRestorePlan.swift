import DataStores
import EngineTypes
import Estate
import FoundationEssentials
import Planning
import Systems

/// What is left to do to restore a stack from a backup, and its description for the operator. It performs no I/O.
struct StackRestorePlan: Sendable {
    let survey: StackSurvey
    private let backup: StackBackup
    /// The explanations for data that is left out.
    private let remarks: [String]
    /// The stamp in the names of the replaced data. An interrupted restore keeps its stamp.
    private let stamp: String

    init(_ survey: StackSurvey, backup: StackBackup, remarks: [String], now: Date) {
        self.remarks = remarks
        self.survey = survey
        self.backup = backup
        stamp = survey.unfinished?.stamp ?? StackNames.stamp(now)
    }

    /// The command that restores the same backup, even if newer ones have been made since.
    var command: String {
        "trivet restore \(survey.data.only?.rawValue ?? survey.name) --at \(backup.limit.ISO8601Format()) --replace"
    }

    /// Throws if another restore of the stack is unfinished. Its items and those of this one would be mixed.
    private func checkContinuation() throws {
        guard let earlier = survey.unfinished, earlier.command != command else { return }
        let undo = earlier.command == survey.undoCommand ? "" : ", or undo it with `\(survey.undoCommand)`"
        throw Failure(
            .refused,
            "an earlier restore of \(survey.data.stack) to another moment has not finished",
            next: "finish it with `\(earlier.command)`\(undo)"
        )
    }

    /// The volumes and databases to restore under temporary names.
    private var copies: [BackupRestore] {
        backup.parts.filter { $0.item.kind != .dump && !isInPlace($0.item) }.map {
            BackupRestore(
                item: $0.item,
                snapshot: $0.snapshot,
                into: copy(of: $0.item).withoutHost.name,
                until: $0.until
            )
        }
    }

    /// The step that restores the copies, and describes the whole restore.
    func copyStep() throws -> CopyStep {
        for copy in copies { try copy.item.store?.check(copy) }
        return CopyStep(
            lines: lines,
            restores: copies,
            replayAdvice:
                "run the same command again, or restore single items from `trivet backup list \(survey.data.stack)`"
        )
    }

    func swapPlan() throws -> SwapPlan {
        try checkContinuation()
        let parts = StackSwap.ordered(copies.map(\.item)) { item in
            survey.replacement(of: item, by: copy(of: item).withoutHost.name, keeping: kept(item))
        }
        let dumps = backup.parts.filter { $0.item.kind == .dump }.map {
            survey.load(of: $0.item, from: $0.snapshot, keeping: .replaced, stamp)
        }
        let swap = StackSwap(
            survey: survey,
            command: command,
            items: backup.parts.map(\.item),
            parts: parts,
            dumps: dumps,
            record: LastRestore(stamp: stamp, replaced: replaced)
        )
        let question = "Replace the data of \(survey.data.stack)?"
        var plan = try swap.plan(
            after: copyStep(),
            question: question,
            refusal: "nothing was restored",
            outcome: outcome
        )
        plan.notes.append("  + the current data is kept, and `\(survey.undoCommand)` returns to it")
        return plan
    }

    private var lines: [String] {
        let subject: String = survey.data.only?.rawValue ?? "the stack \(survey.data.stack)"
        let heading = "\(subject) as it was at \(LocalTime.zonedText(backup.moment)):"
        let parts: [String] = backup.parts.map { "  + \($0.item): \(origin(of: $0))" }
        return [heading] + parts + (warnings + remarks).map { "  ! \($0)" }
    }

    private var outcome: String {
        let exceptions =
            backup.missing.isEmpty ? "" : ", except for \(backup.missing.map(\.rawValue).joined(separator: ", "))"
        let undo = replaced.isEmpty ? "" : "; `\(survey.undoCommand)` undoes it"
        let subject: String = survey.data.only?.rawValue ?? survey.data.stack
        return "\(subject) is restored to \(LocalTime.text(backup.moment))\(exceptions)\(undo)"
            + replaced.map(kept).removalAdvice
    }

    /// The items that have previous data to keep.
    private var replaced: [BackupItem] {
        backup.parts.map(\.item).filter { survey.exists($0) || survey.exists(kept($0)) }
    }

    private func origin(of part: StackBackup.Part) -> String {
        let text =
            "its \(part.snapshot.noun) from \(LocalTime.text(part.snapshot.time))"
            + (part.until == nil ? "" : ", and the changes since")
        guard part.item.kind != .dump else { return "\(text), which only --replace loads" }
        if isInPlace(part.item) { return "\(text), already in place" }
        let copy = copy(of: part.item)
        return "\(text), \(survey.exists(copy) ? "from the existing copy" : "as") \(copy.withoutHost.name)"
    }

    private var warnings: [String] {
        var warnings = backup.missing.map { "\($0) has no backup from that time, and stays as it is" }
        for part in backup.strays {
            let distance = Age.text(Int(abs(part.time.timeIntervalSince(backup.moment))))
            let side = part.time < backup.moment ? "older" : "newer"
            warnings.append("\(part.item) is \(distance) \(side) than that, so it may not match the other data")
        }
        if let laggard = backup.laggard { warnings.append("later backups are not used, because \(laggard) has none") }
        let without = survey.design.estate.backup?.without ?? []
        warnings += copies.compactMap { BackupCatalog.changingWarning(for: $0) }
        return warnings + copies.flatMap { $0.omissions(without: without) }
    }

    private func copy(of item: BackupItem) -> BackupItem {
        StackNames.copy.item(for: item, StackNames.stamp(backup.moment))
    }

    private func kept(_ item: BackupItem) -> BackupItem { StackNames.replaced.item(for: item, stamp) }

    /// Whether an interrupted run of this restore has already swapped the item.
    private func isInPlace(_ item: BackupItem) -> Bool { survey.exists(kept(item)) && survey.exists(item) }
}

extension [BackupItem] {
    /// A further line that says how to delete these volumes and databases, or an empty text if there are none.
    var removalAdvice: String {
        let commands = compactMap { item -> String? in
            let host = item == item.withoutHost ? "" : " --host \(item.host ?? "")"
            let command: String? = item.replaceableStore?.removalCommand(for: item.withoutHost.name)
            return command.map { "\n  " + $0 + host }
        }
        return commands.isEmpty ? "" : "\nWhen you no longer need the replaced data, remove it:" + commands.joined()
    }
}
