import Escaping
import Estate
import Operations
import Planning

/// Turns the events of an apply into lines that stay, and into live lines that a terminal redraws.
///
/// Each finished step gets a line that stays. For a long plan on a terminal, finished steps are only counted.
struct ProgressBoard {
    private struct Activity {
        /// The running step. A wait between steps has none.
        var step: Plan.Step?
        var text: String
        var since: Duration
    }

    private struct Tally {
        var planned = 0
        var done = 0
        var failed = 0

        var text: String {
            // A cluster can need more actions than the plan foresaw.
            let total = max(planned, done + failed)
            return "\(done) of \(total) done\(failures)"
        }

        var result: String { "\(done) \(done == 1 ? "step" : "steps") done\(failures)" }

        private var failures: String { failed == 0 ? "" : ", \(failed) failed" }
    }

    /// The longest plan whose finished steps a terminal lists one by one.
    private static let maximumListedSteps = 10

    private let isTerminal: Bool
    private let nameWidth: Int
    private var isCompact = false
    private var tallies: [String?: Tally] = [:]
    private var activities: [Activity] = []

    init(hosts: [String], isTerminal: Bool) {
        self.isTerminal = isTerminal
        nameWidth = (hosts + ["estate"]).map(\.count).max() ?? 0
    }

    /// Records an event, and returns the line that it adds to the output, if any.
    mutating func record(_ progress: Progress, at now: Duration) -> String? {
        switch progress {
        case .planned(let steps):
            isCompact = isTerminal && steps.count > Self.maximumListedSteps
            for step in steps { tallies[step.host, default: Tally()].planned += 1 }
            return nil
        case .started(let step):
            tallies[step.host] = tallies[step.host] ?? Tally()
            activities.removeAll { $0.step == nil }
            activities.append(Activity(step: step, text: Self.title(of: step), since: now))
            return nil
        case .note(let host, let text):
            let running = activities.last { $0.step?.host == host }
            return note(text, about: running?.step, on: host, at: now)
        case .detail(let step, let text):
            return note(text, about: step, on: step.host, at: now)
        case .finished(let step, let seconds):
            activities.removeAll { $0.step == step }
            tallies[step.host, default: Tally()].done += 1
            guard !isCompact else { return nil }
            let mark = PlanText.mark(step.change.action)
            return line(step.host, "\(mark) \(Self.title(of: step))\(Self.duration(seconds))")
        case .failed(let step, _):
            activities.removeAll { $0.step == step }
            tallies[step.host, default: Tally()].failed += 1
            return line(step.host, "✗ \(Self.title(of: step)) failed")
        }
    }

    /// Returns the lines to redraw. They fit the terminal, because wrapped or scrolled lines could not be erased.
    func liveLines(at now: Duration, size: StandardOutput.Size) -> [String] {
        guard isTerminal else { return [] }
        var lines: [String] = []
        for place in places where isCompact {
            if let tally = tallies[place] { lines.append(line(place, tally.text)) }
        }
        for place in places {
            for activity in activities where activity.step?.host == place {
                let elapsed = " \((now - activity.since).components.seconds) s"
                let text = line(place, "… \(activity.text.visible)")
                lines.append(String(text.prefix(max(0, size.columns - 1 - elapsed.count))) + elapsed)
            }
        }
        return lines.suffix(size.rows - 1).map { String($0.prefix(size.columns - 1)) }
    }

    /// The lines that replace the live lines when the apply ends.
    var summary: [String] {
        guard isCompact else { return [] }
        return places.compactMap { place -> String? in
            guard let tally = tallies[place] else { return nil }
            return line(place, tally.result)
        }
    }

    /// The hosts that have steps, followed by nil for the whole estate.
    private var places: [String?] {
        let hosts: [String] = tallies.keys.compactMap { $0 }
        var places: [String?] = hosts.sorted().map { Optional($0) }
        places.append(nil)
        return places
    }

    private mutating func note(_ text: String, about step: Plan.Step?, on host: String?, at now: Duration) -> String? {
        let isProgress: Bool = host != nil || text.hasBytePrefix(ProgressTicker.copying)
        let isTransient: Bool = isProgress ? isTerminal : isCompact && Self.isRoutine(text)
        guard isTransient else { return line(host, "  \(text)") }
        if let index = activities.firstIndex(where: { $0.step == step }) {
            activities[index].text = Self.subject(of: step) + text
        } else {
            activities.append(Activity(step: step, text: text, since: now))
        }
        return nil
    }

    /// Whether a message only reports the current work. Any other message may be a warning, and stays on the screen.
    private static func isRoutine(_ text: String) -> Bool {
        let afterStackName = text.bytes(after: ": ") ?? ""
        return text.hasBytePrefix("deploying the stack ") || text.hasBytePrefix("waiting for ")
            || afterStackName.hasBytePrefix("waiting for ")
    }

    /// Returns the prefix that tells apart the messages of stacks that deploy at the same time.
    private static func subject(of step: Plan.Step?) -> String {
        guard let step, step.resource.kind == Stack.kind else { return "" }
        return "\(step.resource.name): "
    }

    /// Describes a step. Cluster-wide steps omit the resource's name, because their summary is enough.
    private static func title(of step: Plan.Step) -> String {
        step.isClusterAction ? step.change.summary : "\(step.resource): \(step.change.summary)"
    }

    private static func duration(_ seconds: Double) -> String {
        guard seconds >= 0.05 else { return "" }
        let tenths = Int((seconds * 10).rounded())
        return "  (\(tenths / 10).\(tenths % 10) s)"
    }

    private func line(_ host: String?, _ text: String) -> String {
        let name = host ?? "estate"
        let padding = String(repeating: " ", count: max(0, nameWidth - name.count))
        return "\(name)\(padding)  \(text)"
    }
}
