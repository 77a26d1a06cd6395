import Estate
import Planning
import Systems

/// Compares a checkout with the estate's history, and decides which removals need more than `--yes`.
struct CheckoutStanding: Sendable {
    let checkout: Checkout
    let history: ApplyHistory
    let selection: Selection
    var ancestry = GitAncestry()
    /// The commits that this checkout has applied, and that are newer than its present one.
    var laterCommits: Set<String> = []
    /// The hosts whose copy of the history could not be read, if no other host has one.
    var unreadable: [String] = []
    /// The reason why Git cannot read the checkout's repository.
    var gitProblem: String?

    /// The most parts that one message names.
    private static let namesLimit = 8

    /// The parts that the hosts have and this checkout's files lack.
    private var missing: [ApplyHistory.Entry] {
        history.present.filter { isInScope($0.part) && !checkout.parts.contains($0.part) }
    }

    /// The missing parts that this checkout has never had, so that nobody can have removed them from it on purpose.
    var unknown: [ApplyHistory.Entry] {
        missing.filter { entry in
            // The services of a missing stack are judged with the stack.
            let leavesWithStack =
                entry.part.isService && entry.part.enclosingStack.map { checkout.parts.contains($0) } == false
            return !leavesWithStack && !witnesses(of: entry).contains { hasFiles(of: $0, for: entry.part) }
        }
    }

    /// The commits from which this checkout has applied the parts that it now lacks.
    var ownCommits: [String] {
        missing.flatMap(witnesses).filter { $0.checkout == checkout.id }.compactMap(\.git?.commit).unique
    }

    /// Returns the applies whose files had the part. An earlier part of the same name does not count.
    func witnesses(of entry: ApplyHistory.Entry) -> [ApplyRecord] {
        history.applies.filter { $0.id == entry.apply || ($0.number >= entry.number && $0.had(entry.part)) }
    }

    private func hasFiles(of record: ApplyRecord, for part: EstatePart) -> Bool {
        // A CI runner keeps its directory, also when it repeats an older pipeline.
        if record.checkout == checkout.id { return !laterCommits.contains(record.git?.commit ?? "") }
        return record.git.map { ancestry.includes(part, appliedFrom: $0) } ?? false
    }

    private func isInScope(_ part: EstatePart) -> Bool { selection.stack == nil || part.stack == selection.stack }

    /// The hosts' outline after this apply, or nil if the apply leaves out systems or hosts.
    private var appliedOutline: EstateOutline? {
        guard let own = checkout.outline, selection.hasEstate else { return nil }
        if let stack = selection.stack { return history.outline?.updating(stack: stack, from: own) }
        return selection.only.isEmpty && selection.skip.isEmpty ? own : nil
    }

    /// Returns the plan with the operator's changes, and its notes about other checkouts.
    func annotating(_ plan: Plan) -> Plan {
        // One part affects many systems, so any step may remove some of it, unless the step only adds or restarts.
        let harmless: [Change.Action] = [.create, .restart, .reload]
        let endangered = plan.steps.allSatisfy { harmless.contains($0.change.action) } ? [] : unknown
        let notices: [String] = [otherApply, unreadableHistory, gitNotice].compactMap { $0 } + describe(endangered)
        var plan = plan
        plan.edits = history.outline.flatMap { appliedOutline?.edits(since: $0) }
        plan.notices = notices.isEmpty ? nil : notices.map(\.visible)
        plan.removalsOfOthers = endangered.isEmpty ? nil : EstatePart.outermost(endangered.map(\.part)).map(\.key)
        // Without the history, any removal could be one of a colleague's parts.
        let removals: [String] = plan.steps.filter { $0.change.action == .remove }.map(\.resource.name)
        if !unreadable.isEmpty, !removals.isEmpty { plan.removalsOfOthers = removals.unique }
        return plan
    }

    private var otherApply: String? {
        let own = history.applies.lastIndex { $0.checkout == checkout.id }
        let since = history.applies.dropFirst(own.map { $0 + 1 } ?? 0)
        guard let last = since.last(where: \.hasChanged) else { return nil }
        let when = own == nil ? "last" : "since this one last applied it"
        return "Another checkout has changed the estate \(when): \(last.summary)."
    }

    private var unreadableHistory: String? {
        guard !unreadable.isEmpty else { return nil }
        let place = "\(ApplyHistory.path) on \(unreadable.joined(separator: ", "))"
        return "Trivet cannot tell whether this checkout is up to date, because it cannot read \(place)."
    }

    private var gitNotice: String? {
        guard let gitProblem else { return nil }
        let effect = "Trivet neither records this checkout's commit nor recognises an older one"
        return "\(effect), because Git cannot read the repository (\(gitProblem)). Run `git status` to see why."
    }

    /// Returns one sentence for each apply that added some of the parts.
    private func describe(_ entries: [ApplyHistory.Entry]) -> [String] {
        let outermost = Set(EstatePart.outermost(entries.map(\.part)))
        return history.applies.compactMap { (record: ApplyRecord) -> String? in
            let names: [String] = entries.filter { $0.apply == record.id && outermost.contains($0.part) }.map(
                \.part.name
            )
            guard !names.isEmpty else { return nil }
            let more = names.count > Self.namesLimit ? " and \(names.count - Self.namesLimit) more" : ""
            let list = names.prefix(Self.namesLimit).joined(separator: ", ") + more
            let origin = "\(record.who) applied at \(LocalTime.text(record.time))"
            return "This checkout lacks \(list), which \(origin). Update it before you apply this plan."
        }
    }

    /// The error for a plan with ``Plan/removalsOfOthers`` that the operator has not allowed.
    var refusal: Failure {
        let command = selection.stack == nil ? "trivet apply" : "trivet deploy"
        let update = ancestry.isShallow ? "`git pull --unshallow`" : "`git pull`"
        let names = EstatePart.outermost(unknown.map(\.part)).prefix(Self.namesLimit).map(\.name)
        // Commands such as `edge rotate` leave the stacks alone and have no such flag. A whole apply would remove more.
        let override =
            selection.has(StacksSystem.name) ? ". If the removal is intended, add --allow-removals to `\(command)`" : ""
        return Failure(
            .declined,
            "nothing was changed: the plan \(unreadable.isEmpty ? "would" : "may") remove what another checkout has added",
            words: names.joined(separator: "\n"),
            next: "update this checkout, such as with \(update)\(override)"
        )
    }
}

extension CheckoutStanding {
    /// Returns the history with an apply of this checkout, or nil if that would only repeat the last one.
    ///
    /// - Parameter removesUnknown: whether the operator has agreed to remove what other checkouts have added.
    func history(after apply: ApplyRecord, removesUnknown: Bool) -> ApplyHistory? {
        let present = Set(history.present.map(\.part))
        let added: [EstatePart] = checkout.parts.filter { isInScope($0) && !present.contains($0) }.sorted()
        let spared: [EstatePart] = removesUnknown ? [] : unknown.map(\.part)
        let lacking: [EstatePart] = missing.map(\.part)
        let removed = lacking.filter { part in isRemovable(part) && !spared.contains { $0.contains(part) } }
        var record = apply
        record.lacks = EstatePart.outermost(Set(lacking).subtracting(removed).sorted())
        let isRepeat = history.applies.last.map { last in
            last.checkout == record.checkout && last.git == record.git && last.lacks == record.lacks
                && last.stack == record.stack
        }
        let outline = appliedOutline ?? history.outline
        let isUnchanged = !record.hasChanged && added.isEmpty && removed.isEmpty && outline == history.outline
        if isRepeat == true, isUnchanged { return nil }
        var next = history.appending(record, adding: added, removing: removed)
        next.outline = outline
        return next
    }

    /// Whether the selected systems and hosts suffice to remove the part.
    private func isRemovable(_ part: EstatePart) -> Bool {
        guard selection.hasEstate else { return false }
        return part.stack == nil ? selection.only.isEmpty && selection.skip.isEmpty : selection.has(StacksSystem.name)
    }
}
