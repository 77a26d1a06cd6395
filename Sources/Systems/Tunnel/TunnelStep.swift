import EngineTypes
import Estate
package import Planning

/// Keeps the estate's tunnel, its names and its logins at Cloudflare. What has not the estate's mark is never touched, unless a name
/// may be taken over.
package struct TunnelStep: ClusterStep {
    let goal: TunnelGoal
    let api: CloudflareAccess

    package init(goal: TunnelGoal, api: CloudflareAccess) {
        self.goal = goal
        self.api = api
    }

    package var subject: String { "the way in through Cloudflare" }
    package var hint: String { "see `trivet routes`, then run `trivet apply` again" }

    package func observe(_ hosts: any HostAccess) async -> TunnelState { await api.state(goal, hosts) }

    package func decide(_ state: TunnelState) -> Decision<TunnelAction> {
        guard state.failures.isEmpty else {
            var decision = Decision<TunnelAction>(failure: state.failures.first)
            decision.refusals = Array(state.failures.dropFirst())
            return decision
        }
        if let tunnel = state.tunnel, state.secretAge == nil { return Decision(failure: Self.foreign(tunnel, state)) }
        guard !goal.isLeaving else { return Decision(leaving(state)) }
        let (names, refusals) = names(state)
        var decision = Decision(groundwork(state) + names)
        decision.refusals = refusals + zones(state)
        return decision
    }

    package func perform(_ action: TunnelAction, _ state: TunnelState, _ work: StepWork) async throws {
        try await api.perform(action, goal, state, work)
    }

    /// What the connectors have on hosts is this step's.
    package func keeps(_ resource: ResourceID, on host: String) -> Bool {
        !goal.isLeaving && goal.hosts.contains(host)
            && TunnelSystem.connector(token: Secret("")).contains { $0.id == resource }
    }

    /// All that must stand before a name leads here; a single stack's deployment leaves it as it is.
    private func groundwork(_ state: TunnelState) -> [TunnelAction] {
        guard goal.only == nil else { return [] }
        var actions: [TunnelAction] = []
        if state.tunnel == nil { actions.append(.make(goal.estate)) }
        if let tunnel = state.tunnel, state.secretAge != 0 { actions.append(.rotate(tunnel.id)) }
        actions += goal.protected.filter { !state.isProtected($0, goal.mark) }.map(TunnelAction.protect)
        actions += state.applications.filter { application in
            application.name?.hasPrefix("\(goal.mark) ") == true
                && !goal.protected.contains { "\(goal.mark) \($0.hostName)" == application.name }
        }.map(TunnelAction.unprotect)
        if state.tunnel == nil || state.ingress != goal.ingress(state) { actions.append(.configure) }
        actions += state.unconnected.map(TunnelAction.connect) + state.strangers.map(TunnelAction.sendAway)
        let wanted = goal.network.map { [$0] } ?? []
        actions += wanted.filter { !state.networks.map(\.network).contains($0) }.map(TunnelAction.open)
        actions += state.networks.filter { $0.comment == goal.mark && !wanted.contains($0.network) }.map(
            TunnelAction.close
        )
        return actions
    }

    private func names(_ state: TunnelState) -> (actions: [TunnelAction], refusals: [Failure]) {
        var actions: [TunnelAction] = []
        var refusals: [Failure] = []
        // A stack that is deployed before its estate has a tunnel gets its names with the next `trivet apply`.
        let isReady = goal.only == nil || state.secretAge == 0
        for name in goal.names where isReady && goal.isOurs(name) && isActive(name, state) {
            let own = state.records.filter { $0.name == name }
            let foreign = state.foreign[name] ?? []
            guard foreign.isEmpty || goal.takesOver else {
                refusals.append(Self.taken(name, foreign))
                continue
            }
            let isRight = own.count == 1 && own[0].content == state.tunnel?.address && own[0].proxied
            if !isRight || !foreign.isEmpty { actions.append(.point(name, instead: own + foreign)) }
        }
        let left = state.records.filter { !goal.names.contains($0.name) && goal.only == nil }
        return (actions + left.map(TunnelAction.remove), refusals)
    }

    private func leaving(_ state: TunnelState) -> [TunnelAction] {
        state.records.map(TunnelAction.remove)
            + state.applications.filter { $0.name?.hasPrefix("\(goal.mark) ") == true }.map(TunnelAction.unprotect)
            + state.networks.filter { $0.comment == goal.mark }.map(TunnelAction.close)
            + (state.tunnel.map { [.delete($0)] } ?? [])
    }

    private func isActive(_ name: String, _ state: TunnelState) -> Bool {
        goal.zones.contains { zone in
            (name == zone || name.hasSuffix(".\(zone)")) && state.zones[zone]?.status == .active
        }
    }
}

/// Why names stay as they are.
extension TunnelStep {
    private func zones(_ state: TunnelState) -> [Failure] {
        goal.zones.compactMap { name in
            guard let zone = state.zones[name] else {
                return Failure(
                    .invalid,
                    "\(name) is not a zone of this account",
                    next:
                        "add it at dash.cloudflare.com, give the token Zone · Zone · Read for it, or correct `edge.cloudflare.zones`"
                )
            }
            guard zone.status != .active else { return nil }
            let servers = (zone.servers ?? []).joined(separator: " and ")
            return Failure(
                .refused,
                "\(name) still uses its old name servers, so Cloudflare does not answer for it",
                next: "set \(servers.isEmpty ? "the servers that the dashboard names" : servers) at your registrar"
            )
        }
    }

    private static func taken(_ name: String, _ records: [Cloudflare.Record]) -> Failure {
        let first = records.map { "\($0.type) \($0.content)" }.joined(separator: ", ")
        return Failure(
            .refused,
            "\(name) leads to \(first), a record that Trivet did not make",
            next: "`trivet apply --take-over` replaces it; then visitors come here"
        )
    }

    private static func foreign(_ tunnel: Cloudflare.Tunnel, _ state: TunnelState) -> Failure {
        Failure(
            .refused,
            "the account already has a tunnel \(tunnel.name), with \(state.connectors.count) connectors, that is not of this estate",
            next: "give this estate another name, or delete that tunnel at one.dash.cloudflare.com"
        )
    }
}
