package import EngineTypes

/// A systemd unit, running and enabled, started again, or told to read again, when what it reads has changed.
/// See docs/internals/apply.md, "When a unit restarts".
package struct Unit: ResourceValue {
    package static let kind = "unit"

    package struct Observed: Codable, Sendable, Equatable {
        package var active: UnitState
        package var enabled: UnitFileState
        /// Watched files that are younger than the unit's last start.
        package var stale: [String]
        /// Files it can read again that are younger than its last start and its last reload; nil from an earlier version.
        package var unread: [String]?
        /// Whether what the unit made in the kernel is still there.
        package var isWhole: Bool
        /// The reason that the failed check of `whole` printed, if any.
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
    /// Files the unit reads when it starts.
    package var watches: [String]
    /// Files that it also reads when it is told to reload.
    package var reloads: [String]
    /// Succeeds once the unit serves; tried until then after a start.
    package var ready: Command?
    /// Whether the unit has work of any length to finish before it is ready. It is waited for while it makes progress.
    package var worksBeforeReady: Bool?
    /// Of an engine whose restart is felt elsewhere: succeeds once it is back among the others, and the next host may go.
    package var rejoined: Command?
    /// Succeeds while what the unit made in the kernel when it started is there; only a start makes it again.
    /// When it fails, it may print what is missing.
    package var whole: Command?
    /// Why a restart is felt, in words for the plan.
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
        let lack = observed.lack ?? "somebody took away what it had made in the kernel, such as its rules"
        let reasons =
            reasons(watches, observed.stale, "start", in: context) + (observed.isWhole ? [] : ["because \(lack)"])
        if !reasons.isEmpty {
            return Change(.restart, "restart", details: reasons, caution: caution, oneAtATime: rejoined != nil)
        }
        let news = self.reasons(reloads, observed.unread ?? [], "reload", in: context)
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
