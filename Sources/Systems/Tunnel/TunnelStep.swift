import EngineTypes
import Estate
package import Planning

/// Reconciles the estate's Cloudflare tunnel, DNS records and Access applications. It changes only resources that
/// Trivet created, except for records replaced with `--take-over`.
package struct TunnelStep: ClusterStep {
    let goal: TunnelGoal
    let api: CloudflareTunnelClient

    package var subject: String { "the Cloudflare tunnel" }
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
        decision.warnings = loginWarnings(state)
        return decision
    }

    package func perform(_ action: TunnelAction, _ state: TunnelState, _ work: StepContext) async throws {
        try await api.perform(action, goal, state, work)
    }

    /// Claims the connector's token file and unit for this step, so that they are not removed as unused.
    package func keeps(_ resource: ResourceID, on host: String) -> Bool {
        !goal.isLeaving && goal.hosts.contains(host)
            && TunnelSystem.connector(token: Secret("")).contains { $0.id == resource }
    }

    /// Returns the actions that must precede the DNS changes. The deployment of a single stack skips them.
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
        actions += state.unconnected.map(TunnelAction.connect) + state.strangers.map(TunnelAction.disconnectConnector)
        let wanted: [String] = [goal.network, goal.privatePortsNetwork].compactMap(\.self)
        actions += wanted.filter { !state.networks.map(\.network).contains($0) }.map(TunnelAction.open)
        actions += state.networks.filter { $0.comment == goal.mark && !wanted.contains($0.network) }.map(
            TunnelAction.close
        )
        return actions
    }

    private func names(_ state: TunnelState) -> (actions: [TunnelAction], refusals: [Failure]) {
        var actions: [TunnelAction] = []
        var refusals: [Failure] = []
        // A stack that is deployed before the tunnel exists gets its DNS records with the next `trivet apply`.
        let isReady = goal.only == nil || state.secretAge == 0
        for name in goal.names where isReady && goal.isOurs(name) && isActive(name, state) {
            let own = state.records.filter { $0.name == name }
            if own.isEmpty, state.unmovedNames.contains(name) { continue }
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

    /// Warns if the people in `protect` may be unable to log in. An organization without any method offers the PIN.
    private func loginWarnings(_ state: TunnelState) -> [String] {
        let names = goal.protected.map(\.hostName).filter(goal.isOurs).joined(separator: ", ")
        guard !names.isEmpty, let methods = state.loginMethods else { return [] }
        switch methods {
        case .failure(let failure):
            return ["Trivet cannot tell who can log in to \(names): \(failure.what)."]
        case .success(let methods):
            guard !methods.isEmpty, methods.allSatisfy(\.admitsOnlyMembers) else { return [] }
            return [
                "Only members of your Cloudflare account can log in to \(names), because Zero Trust has no other login "
                    + "method. To admit everyone in `protect`, add the identity provider One-time PIN in Zero Trust."
            ]
        }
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

/// The errors that prevent DNS records from being changed.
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
                "\(name) still uses its old name servers, so Cloudflare does not serve its DNS records",
                next:
                    "set \(servers.isEmpty ? "the name servers from Cloudflare's dashboard" : servers) at your registrar"
            )
        }
    }

    private static func taken(_ name: String, _ records: [Cloudflare.Record]) -> Failure {
        let first = records.map { "\($0.type) \($0.content)" }.joined(separator: ", ")
        return Failure(
            .refused,
            "\(name) already has a DNS record that Trivet did not create: \(first)",
            next: "run `trivet apply --take-over` to replace it and send visitors to this estate"
        )
    }

    private static func foreign(_ tunnel: Cloudflare.Tunnel, _ state: TunnelState) -> Failure {
        Failure(
            .refused,
            "the account already has a tunnel \(tunnel.name), with \(state.connectors.count) connectors, that does not belong to this estate",
            next: "give this estate another name, or delete that tunnel at one.dash.cloudflare.com"
        )
    }
}
