import Engines
import Estate
import FoundationEssentials
import Planning
import Systems
import Timeouts

/// Records in the journal when alerts fire and resolve, and silences the alerts of drained hosts. Runs on the Swarm
/// leader.
struct AlertController: CancellableService {
    let alertmanagers: Alertmanagers
    let docker: Docker.Client
    let journal: Journal
    /// The firing alerts, published here so that `trivet status` shows them too.
    let problems: ObservableValue<SystemHealth?>
    let leader: LeaderTask

    func work() async {
        // The alerts of the last pass, by fingerprint. It is nil before the first pass.
        var firing: [String: String]?
        await leader.run("silencing drained hosts") {
            try await SharedTimer.wait(.seconds(15))
        } leading: {
            await record(&firing)
            try await silenceDrainedHosts()
        } following: {
            firing = nil
            problems.put(nil)
        }
    }

    private func record(_ before: inout [String: String]?) async {
        guard let alerts = try? await alertmanagers.any({ try await $0.alerts() }) else { return }
        problems.put(Self.health(alerts))
        let firing = alerts.filter { alert in
            ["critical", "warning"].contains(alert.labels["severity"]) && alert.status?.inhibitedBy.isEmpty != false
        }.reduce(into: [:]) { $0[$1.fingerprint ?? ""] = $1.annotations["summary"] ?? "" }
        for note in Self.news(before: before, now: firing) {
            await journal.note(what: note.what, subject: note.subject)
        }
        before = firing
    }

    struct JournalNote {
        var what: String
        var subject: String
    }

    /// Returns journal entries for the alerts that have fired or resolved since the last pass.
    ///
    /// - Parameter before: nil on the first pass. Alerts that were already firing are in the previous leader's journal.
    static func news(before: [String: String]?, now: [String: String]) -> [JournalNote] {
        guard let before else { return [] }
        let begun = now.filter { before[$0.key] == nil }.values.sorted()
        let over = before.filter { now[$0.key] == nil }.values.sorted()
        return begun.map { JournalNote(what: JournalEntry.What.alert, subject: $0) }
            + over.map { JournalNote(what: JournalEntry.What.alertOver, subject: $0) }
    }

    /// The critical alerts whose conditions the status checks itself. They keep firing for a minute after the end.
    private static let checkedByStatus: [DefaultAlert] = [
        .hostDown, .swarmNoLeader, .routeDown, .serviceDown, .storageBroken, .databaseDown, .postgresDown, .mountStuck,
    ]

    /// Lists the firing alerts for `trivet status`. Critical ones and those about watches are problems.
    static func health(_ alerts: [Alertmanager.Alert]) -> SystemHealth? {
        let serious: [String] =
            [DefaultAlert.watchStale, .watchUnreadable, .heartbeatMissed].map(\.rawValue)
            + [RuleGroup.watchAlert, RuleGroup.failureAlert]
        var health = SystemHealth()
        for alert in alerts where alert.status?.silencedBy.isEmpty != false {
            let name: String = alert.labels["alertname"] ?? ""
            guard let summary = alert.annotations["summary"]?.visible,
                !checkedByStatus.contains(where: { $0.rawValue == name })
            else { continue }
            if alert.labels["severity"] == "critical" && name != "Test" || serious.contains(name) {
                health.problems.append(summary)
            } else if alert.labels["severity"] == "warning", alert.status?.inhibitedBy.isEmpty != false {
                health.notes.append(summary)
            }
        }
        health.problems.sort()
        health.notes.sort()
        return health == SystemHealth() ? nil : health
    }

    /// Creates or renews a silence for each drained host. The silences expire if no agent renews them.
    private func silenceDrainedHosts() async throws {
        guard let nodes = try? await docker.nodes() else { return }
        let drained = Set(nodes.filter { $0.spec?.availability == .drain }.map(\.name))
        try await alertmanagers.any { alertmanager in
            let known = try await alertmanager.silences().filter {
                $0.createdBy == Self.name && $0.status?.state == .active
            }
            for action in Self.actions(drained: drained, known: known, now: TaskClock.date) {
                switch action {
                case .put(let silence): try await alertmanager.put(silence)
                case .end(let id): try await alertmanager.end(silence: id)
                }
            }
        }
    }

    enum Action: Equatable {
        case put(Alertmanager.Silence)
        case end(String)
    }

    static let name = "trivet"
    private static let length = 600.0

    static func actions(drained: Set<String>, known: [Alertmanager.Silence], now: Date) -> [Action] {
        let host = { (silence: Alertmanager.Silence) in silence.matchers.first?.value ?? "" }
        let over = known.filter { !drained.contains(host($0)) }.compactMap(\.id).map(Action.end)
        let due = drained.sorted().compactMap { name -> Action? in
            let present = known.first { host($0) == name }
            if let present, present.endsAt.timeIntervalSince(now) > length / 2 { return nil }
            var silence = Alertmanager.Silence(
                matchers: [.init(name: "instance", value: name)],
                startsAt: now,
                endsAt: now.addingTimeInterval(length),
                createdBy: Self.name,
                comment: "the host is drained"
            )
            silence.id = present?.id
            return .put(silence)
        }
        return over + due
    }
}
