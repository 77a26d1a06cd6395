package import EngineTypes

/// A systemd unit that must be enabled and running. It is restarted or reloaded when its files change.
/// See docs/internals/apply.md, "When a unit restarts".
package struct Unit: ResourceValue {
    package static let kind = "unit"

    package struct Observed: Codable, Sendable, Equatable {
        package var active: UnitState
        package var enabled: UnitFileState
        /// The watched files that were modified after the unit last started.
        package var stale: [String]
        /// The reloadable files that were modified after the unit's last start or reload.
        package var unread: [String]
        /// Whether the kernel state that the unit set up, such as its firewall rules, is intact.
        package var isWhole: Bool
        /// Describes the missing kernel state, as printed by the unit's `whole` check.
        package var lack: String?

        package init(
            active: UnitState,
            enabled: UnitFileState,
            stale: [String] = [],
            unread: [String] = [],
            isWhole: Bool = true,
            lack: String? = nil
        ) {
            self.active = active
            self.enabled = enabled
            self.stale = stale
            self.unread = unread
            self.isWhole = isWhole
            self.lack = lack
        }
    }

    package var name: String
    /// The files that the unit reads at start. A change to one restarts the unit.
    package var watches: [String]
    /// The files for which a change only needs a reload of the unit.
    package var reloads: [String]
    /// A readiness check. After a start, it is repeated until it succeeds.
    package var ready: Command?
    /// Whether the unit's start-up work can take any length of time. Trivet then waits as long as it makes progress.
    package var worksBeforeReady: Bool?
    /// A check that succeeds once a restarted unit has rejoined its cluster. Only then is the unit restarted on the
    /// next host.
    package var rejoined: Command?
    /// A check that the kernel state which the unit set up is intact. If it fails, it may print what is missing, and
    /// the unit is restarted to restore it.
    package var whole: Command?
    /// A warning about the impact of a restart, shown in the plan.
    package var caution: String?
    /// Advice on how to do without the unit. It is shown when the unit fails to start.
    package var alternative: String?

    package init(
        _ name: String,
        watches: [String] = [],
        reloads: [String] = [],
        ready: Command? = nil,
        rejoined: Command? = nil,
        whole: Command? = nil,
        caution: String? = nil,
        alternative: String? = nil
    ) {
        self.name = name
        self.watches = watches
        self.reloads = reloads
        self.ready = ready
        self.rejoined = rejoined
        self.whole = whole
        self.caution = caution
        self.alternative = alternative
    }

    package var isRetirable: Bool { true }

    package func change(from observed: Observed, in context: PlanContext) -> Change? {
        guard observed.active == .active || observed.active == .reloading else {
            let details = observed.active == .failed ? ["it has failed"] : []
            return Change(.create, observed.enabled == .enabled ? "start" : "enable and start", details: details)
        }
        let lack = observed.lack ?? "kernel state that it set up, such as its firewall rules, was removed"
        let reasons =
            reasons(watches, observed.stale, "start", in: context) + (observed.isWhole ? [] : ["because \(lack)"])
        if !reasons.isEmpty {
            return Change(.restart, "restart", details: reasons, caution: caution, oneAtATime: rejoined != nil)
        }
        let news = self.reasons(reloads, observed.unread, "reload", in: context)
        if !news.isEmpty { return Change(.reload, "reload", details: news) }
        guard observed.enabled.needsEnabling else {
            return nil
        }
        return Change(.change, "enable", details: ["it is \(observed.enabled)"])
    }

    private func reasons(_ files: [String], _ stale: [String], _ last: String, in context: PlanContext) -> [String] {
        let kinds = [File.kind, Certificate.kind, Program.kind]
        let changing = files.filter { path in
            kinds.contains { context.changing.contains(ResourceID(kind: $0, name: path)) }
        }
        return changing.map { "because \($0) changes" }
            + stale.filter { !changing.contains($0) }.map { "because \($0) is newer than its last \(last)" }
    }
}
