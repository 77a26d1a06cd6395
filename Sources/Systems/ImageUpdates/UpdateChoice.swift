internal import EngineTypes
internal import Escaping
internal import Estate
package import FoundationEssentials

/// Which unit is updated next, and why the others wait. Pure.
package struct UpdateChoice: Sendable {
    package var memory: UpdateMemory
    package var now: Date
    /// Of the day, by the hosts' clocks.
    package var minute: Int
    /// The volumes and databases that can be put back, such as `volume/site_pages` and `db/forum`.
    package var restorable: Set<String> = []
    /// Why the estate takes no update now.
    package var gate: String?
    /// The services that lack tasks or are being changed.
    package var unsettled: [String] = []
    /// Those of which a task has started within ten minutes.
    package var young: Set<String> = []

    package init(memory: UpdateMemory, now: Date, zone: Int) {
        self.memory = memory
        self.now = now
        minute = (Int(now.timeIntervalSince1970) + zone) / 60 % 1440
    }

    /// What somebody asked for first, then own images, those without data, and what has waited longest.
    package func next(among units: [UpdateUnit]) -> (unit: UpdateUnit, offer: UpdateMemory.Offer)? {
        func rank(_ unit: UpdateUnit, _ offer: UpdateMemory.Offer) -> (Int, Int, Int, Date, String) {
            (offer.isAsked ? 0 : 1, unit.isOwn ? 0 : 1, unit.written.isEmpty ? 0 : 1, offer.since, unit.name)
        }
        return units.compactMap { unit in memory.offer(for: unit).map { (unit: unit, offer: $0) } }
            .filter { reason($0, $1) == nil }.min { rank($0.unit, $0.offer) < rank($1.unit, $1.offer) }
    }

    /// Nil when its turn may come now.
    package func reason(_ unit: UpdateUnit, _ offer: UpdateMemory.Offer) -> String? {
        if let delay = delay(unit, offer) { return delay }
        if offer.isAsked { return nil }
        if let reason = caution(unit, offer) ?? gate { return reason }
        // An own image may be the fix for what is wrong with its service.
        let names = unit.services.map(\.spec.name)
        if let other = unsettled.first(where: { !unit.isOwn || !names.contains($0) }) {
            return "\(other) lacks tasks or is being changed"
        }
        return unit.isOwn || young.isDisjoint(with: names) ? nil : "its tasks have not run for 10 min yet"
    }

    /// The reasons that need no look at the estate.
    package func delay(_ unit: UpdateUnit, _ offer: UpdateMemory.Offer) -> String? {
        func isWithin(_ seconds: Double, _ time: Date?) -> Bool {
            time.map { (0..<seconds).contains(now.timeIntervalSince($0)) } ?? false
        }
        if let refusal = memory.refusal(of: offer.image, in: unit.settings.stack) {
            return "refused: \(refusal.reason)"
        }
        if unit.lead.tasks?.desired == 0 { return "the service has no tasks by which to judge it" }
        let busy = memory.active.keys.min().map { "\($0) is being updated" }
        guard !offer.isAsked else { return busy }
        if unit.settings.policy != .auto { return "the stack has `update: notify`" }
        if let risk = risk(unit, offer) { return risk }
        if isWithin(unit.isOwn ? 60 : 3600, offer.problemAt) { return offer.problem }
        let left =
            Double(unit.settings.rule.wait ?? (unit.isOwn ? 0 : 3 * Periods.day))
            - max(0, now.timeIntervalSince(offer.since))
        if left > 0 { return "its waiting time ends in \(Age.text(Int(clamping: left)))" }
        let window = unit.settings.rule.window ?? (unit.stopsFirst ? DaySpan(from: 120, to: 300) : .whole)
        if !window.contains(minute) { return "its window is \(window)" }
        guard !unit.isOwn else { return busy }
        if memory.refusals.count(where: { isWithin(12 * 3600, $0.failed) }) >= 2 {
            return "two updates have failed within 12 h"
        }
        return isWithin(3600, memory.runs[unit.name]?.began) ? "the service was updated within the last hour" : busy
    }

    /// Why a person decides.
    package func caution(_ unit: UpdateUnit, _ offer: UpdateMemory.Offer) -> String? {
        if let risk = risk(unit, offer) { return risk }
        if let mount = unit.written.first(where: { !restorable.contains("volume/\($0.source ?? "")") }) {
            return "\(mount.source ?? "its volume") has neither snapshots nor a backup of the last day"
        }
        return unit.settings.databases.first { !restorable.contains("db/\($0)") }.map {
            "the database \($0) has no backup of the last day"
        }
    }

    private func risk(_ unit: UpdateUnit, _ offer: UpdateMemory.Offer) -> String? {
        guard !unit.written.isEmpty || !unit.settings.databases.isEmpty else { return nil }
        guard let old = ImageFacts.major(offer.old, offer.from), let new = ImageFacts.major(offer.new, offer.image)
        else {
            return unit.written.isEmpty ? nil : "the service has data, and neither image nor tag tells the version"
        }
        let name = ImageReference(offer.image).path.splitBytes(at: "/").last ?? ""
        return old == new ? nil : "this is \(name) \(old) → \(new), which may not start on the old data"
    }
}
