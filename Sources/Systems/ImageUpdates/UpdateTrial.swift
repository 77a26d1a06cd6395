import Estate
package import FoundationEssentials

/// The rehearsal of an update that waits for approval, on a copy of its stack.
package struct UpdateTrial: Sendable, Equatable, Codable {
    package var host: String
    package var began: Date
    /// What happened, or nil while the copy runs.
    package var result: String?

    package init(host: String, began: Date) {
        self.host = host
        self.began = began
    }
}

extension UpdateChoice {
    /// The default time for rehearsals. Their results are then ready for the notices at 07:00.
    private static let quietTime = DaySpan(from: 2 * 60, to: 6 * 60 + 30)

    /// The rehearsal that is under way, with its unit.
    package var runningTrial: (unit: String, trial: UpdateTrial)? {
        memory.offers.compactMap { name, offer in offer.trial.flatMap { $0.result == nil ? (name, $0) : nil } }.min {
            $0.0 < $1.0
        }
    }

    /// The updates that could be rehearsed now, if they wait for approval. This needs no status of the estate.
    package func untried(among units: [UpdateUnit]) -> [UpdateCandidate] {
        guard runningTrial == nil, memory.active.isEmpty else { return [] }
        return candidates(among: units).filter { candidate in
            let settings: StackUpdates = candidate.unit.settings
            return candidate.unit.isPolled && candidate.offer.trial == nil && !candidate.offer.isAsked
                && memory.refusal(of: candidate.offer.image, in: settings.stack) == nil
                && (settings.rule.window ?? Self.quietTime).contains(minute)
        }
    }

    package func nextTrial(among units: [UpdateUnit]) -> UpdateCandidate? {
        guard gate == nil else { return nil }
        let waiting = untried(among: units).filter {
            $0.unit.settings.policy == .notify || caution($0.unit, $0.offer) != nil
        }
        return waiting.min { $0.precedes($1) }
    }
}

extension ImageUpdateState {
    /// Records the result of a rehearsal. Its notice replaces that of the new image, unless that has been sent.
    package mutating func endTrial(of unit: String, result: String, caution: String?, now: Date) {
        guard let offer = offers[unit], offer.trial != nil, offer.trial?.result == nil else { return }
        let result = String(result.prefix(400))
        offers[unit]?.trial?.result = result
        offers[unit]?.isTold = true
        let text = "\(unit) has a new image: \(caution ?? offer.change); \(result)"
        tell(text, next: "trivet update apply \(unit)", at: now, topic: .offered(unit: unit))
    }
}
