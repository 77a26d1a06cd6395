import Escaping
import Estate
package import Planning

/// The verdict of the hosts' `promtool` on the operator's rules. Getting it changes nothing on the hosts.
package struct RuleCheck: Sendable {
    /// The warning of a plan whose rules can only be checked after the apply.
    package static let postponed =
        "your alert rules and metric watches get their full check after Prometheus is installed"
    private static let commandNotFound: Int32 = 127

    package var failures: [Failure] = []
    package var warnings: [String] = []

    package static func run(_ design: Design, on hosts: any HostAccess) async -> RuleCheck {
        let groups = design.estate.monitoring?.ruleGroups ?? []
        guard !groups.isEmpty, design.selection.has(MonitoringSystem.name) else { return RuleCheck() }
        // Ask each of them, because they run different versions during an upgrade of Debian.
        let names = MonitoringSystem.prometheuses(of: design.estate).map(\.name).filter { hosts.reachable.contains($0) }
        let question = command(for: groups)
        let results = await hosts.each(names) { try await hosts.run(question, on: $0) }
        let verdicts = names.compactMap { results.byHost[$0] }.filter { $0.status != commandNotFound }
        if let refusal = verdicts.first(where: { !$0.succeeded }) {
            return RuleCheck(failures: explain(refusal.errors, about: groups))
        }
        return RuleCheck(failures: results.failures, warnings: verdicts.count < names.count ? [postponed] : [])
    }

    /// Returns the `promtool` call. Each group is named after its index, by which its errors are recognised.
    static func command(for groups: [RuleGroup]) -> Command {
        var numbered = groups
        for index in numbered.indices { numbered[index].name = "\(index)" }
        let script = #"rules=$(cat); printf '%s\n' "$rules" | promtool check rules --lint=none /dev/stdin"#
        return Command("sh", ["-c", script], input: CustomRules.render(numbered))
    }

    /// Converts `promtool`'s errors to failures that name the operator's file and line.
    static func explain(_ errors: String, about groups: [RuleGroup]) -> [Failure] {
        let next = "correct it, then run `trivet apply` again"
        var found: [Failure] = []
        for (index, group) in groups.enumerated() {
            for (offset, rule) in group.rules.enumerated() {
                guard let rest = errors.bytes(after: "group \"\(index)\", rule \(offset + 1), ") else { continue }
                let message = rest.bytes(before: "\n").bytes(after: "\": ") ?? rest
                let line = message.hasBytePrefix("could not parse expression") ? rule.queryLine : rule.line
                let subject = rule.name == RuleGroup.watchAlert ? "the query" : "the rule `\(rule.name)`"
                let what = "\(group.file):\(line): Prometheus rejects \(subject)"
                found.append(Failure(.invalid, what, words: message, next: next))
            }
        }
        guard found.isEmpty else { return found }
        let what = "Prometheus rejects a file in `monitoring.rules`"
        return [Failure(.invalid, what, words: Failure.tail(errors), next: next)]
    }
}
