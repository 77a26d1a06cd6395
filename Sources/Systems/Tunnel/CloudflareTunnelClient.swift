import EngineTypes
import Estate
import FoundationEssentials
import Planning

/// Reads and changes the estate's Cloudflare resources. It runs on the operator's machine, because hosts never get the
/// API token.
package struct CloudflareTunnelClient: Sendable {
    /// The API token permission that a call needs, as named in Cloudflare's dashboard.
    private enum Permission: String {
        case tunnel = "Account · Cloudflare Tunnel · Edit"
        case zone = "Zone · Zone · Read"
        case records = "Zone · DNS · Edit"
        case access = "Account · Access: Apps and Policies · Edit"
        case team = "Account · Access: Organizations, Identity Providers, and Groups · Read"
    }

    let client: any Cloudflare.AccountAPI
    /// The polling interval while waiting for a connector to connect.
    var pause: Duration = .seconds(1)

    func state(_ goal: TunnelGoal, _ hosts: any HostAccess) async -> TunnelState {
        var state = TunnelState()
        do {
            state = try await tunnelAndRecords(goal)
            // Read the Cloudflare Access settings only if some host name requires or required a login. Other estates
            // then need no Access permission on their API token.
            if !goal.protected.isEmpty || state.ingress.contains(where: { $0.hostname != nil }) {
                try await readLogins(&state)
            }
        } catch {
            state.failures = [Failure.of(error, while: "reading the Cloudflare configuration")]
            return state
        }
        if !goal.protected.isEmpty { state.loginMethods = await loginMethods() }
        state.unconnected = await unconnected(state, goal, hosts)
        state.strangers = await strangers(state, goal, hosts)
        let pending = Set(goal.names.filter(goal.isOurs)).subtracting(state.records.map(\.name))
        state.unmovedNames = await hosts.unmovedNames(of: goal.adoptedNames, pending: pending)
        return state
    }

    func tunnelAndRecords(_ goal: TunnelGoal) async throws -> TunnelState {
        var state = TunnelState()
        async let zones = call(.zone, "listing the zones") { try await client.zones() }
        state.tunnel = try await call(.tunnel, "looking up the tunnel") { try await client.tunnel(named: goal.estate) }
        state.zones = Dictionary(try await zones.map { ($0.name, $0) }) { first, _ in first }
        if let tunnel = state.tunnel { try await read(tunnel, goal, &state) }
        try await readRecords(goal, &state)
        return state
    }

    private func read(_ tunnel: Cloudflare.Tunnel, _ goal: TunnelGoal, _ state: inout TunnelState) async throws {
        async let token = call(.tunnel, "reading the tunnel") { try await client.token(of: tunnel.id) }
        async let configuration = call(.tunnel, "reading the tunnel") { try await client.configuration(of: tunnel.id) }
        async let connectors = call(.tunnel, "reading the tunnel") { try await client.connectors(of: tunnel.id) }
        async let networks = call(.tunnel, "reading the tunnel") { try await client.networks(behind: tunnel.id) }
        let secret = TunnelToken(text: try await token)?.secret
        state.secretAge = goal.secrets.firstIndex { $0.reveal() == secret }
        state.ingress = try await configuration.config?.ingress ?? []
        state.connectors = try await connectors.map(\.id)
        state.networks = try await networks
    }

    /// Reads the estate's DNS records with one request per zone, including zones removed from the estate file. Then
    /// checks each missing name for conflicting records.
    private func readRecords(_ goal: TunnelGoal, _ state: inout TunnelState) async throws {
        let zones = state.zones.values
        state.records = try await withThrowingTaskGroup(of: [Cloudflare.Record].self) { group in
            for zone in zones {
                group.addTask {
                    try await call(.records, "reading the records of \(zone.name)") {
                        try await client.records(of: zone.id, comment: goal.mark)
                    }
                }
            }
            return try await group.reduce(into: []) { $0 += $1 }.sorted { $0.name < $1.name }
        }
        for name in goal.names where goal.isOurs(name) && !state.records.contains(where: { $0.name == name }) {
            guard let zone = state.zone(of: name) else { continue }
            let found = try await call(.records, "reading the records of \(name)") {
                try await client.records(of: zone.id, name: name)
            }
            let others = found.filter { ["A", "AAAA", "CNAME"].contains($0.type) && $0.comment != goal.mark }
            if !others.isEmpty { state.foreign[name] = others }
        }
    }

    private func readLogins(_ state: inout TunnelState) async throws {
        async let policies = call(.access, "reading the Access policies") { try await client.policies() }
        async let applications = call(.access, "reading the Access applications") { try await client.applications() }
        state.organization = try await call(.team, "reading the team's name") { try await client.organization() }
        state.policies = try await policies
        state.applications = try await applications
    }

    /// The login methods only decide on a warning, so a failure to read them does not stop the step.
    private func loginMethods() async -> Result<[Cloudflare.LoginMethod], Failure> {
        let what = "reading Cloudflare's login methods"
        do {
            return .success(try await call(.team, what) { try await client.loginMethods() })
        } catch {
            return .failure(Failure.of(error, while: what))
        }
    }

    /// Returns the hosts whose tunnel token or connector service is missing or out of date.
    private func unconnected(_ state: TunnelState, _ goal: TunnelGoal, _ hosts: any HostAccess) async -> [String] {
        guard !goal.isLeaving else { return [] }
        guard let tunnel = state.tunnel, state.secretAge == 0 else { return hosts.reachable }
        let resources = TunnelSystem.connector(token: token(goal, tunnel))
        let areRight = await hosts.each { host in try await changes(of: resources, on: host, hosts).isEmpty }.byHost
        return hosts.reachable.filter { areRight[$0] != true }
    }

    /// Returns the cloudflared connectors that belong to no host of the estate. If any host fails to report its
    /// connector ID, they cannot be identified, and the list is empty.
    private func strangers(_ state: TunnelState, _ goal: TunnelGoal, _ hosts: any HostAccess) async -> [String] {
        guard state.unconnected.isEmpty, !state.connectors.isEmpty, !goal.isLeaving, goal.only == nil else { return [] }
        let own = await hosts.each { host in try await status(of: host, hosts)?.connector }.byHost
        let known = Set(own.values.compactMap(\.self))
        return known.count == goal.hosts.count ? state.connectors.filter { !known.contains($0) } : []
    }

    private func status(of host: String, _ hosts: any HostAccess) async throws -> TunnelStatus? {
        try await hosts.ask(TunnelAPI.host, of: [host], within: 5)
    }

    private func changes(of resources: [Resource], on host: String, _ hosts: any HostAccess) async throws -> [Plan.Step]
    {
        let observed = try await hosts.observe(resources, on: host)
        let items = resources.map { Item(TunnelSystem.name, $0) }
        let planned = Planner.steps(for: items, observed: observed, host: host, stage: 0)
        if let failure = planned.failures.first { throw failure }
        return planned.steps
    }

    private func token(_ goal: TunnelGoal, _ tunnel: Cloudflare.Tunnel) -> Secret {
        TunnelToken(account: goal.account, tunnel: tunnel.id, secret: goal.secrets.first?.reveal() ?? "").text
    }

    /// Runs an API call and converts Cloudflare's errors to `Failure`, naming the required permission if access is
    /// denied.
    private func call<Value: Sendable>(
        _ permission: Permission,
        _ what: String,
        _ body: @Sendable () async throws -> Value
    ) async throws -> Value {
        do {
            return try await body()
        } catch let failure as Cloudflare.Failure where failure.isPermissionError {
            throw Failure(
                .refused,
                "\(what) failed: the Cloudflare API token lacks a permission",
                words: "\(failure)",
                next: "grant the token \(permission.rawValue) at dash.cloudflare.com/profile/api-tokens"
            )
        } catch let failure as Cloudflare.Failure where !failure.isAmbiguous {
            throw Failure(.refused, "\(what) failed", words: "\(failure)", next: "run `trivet apply` again")
        }
    }
}

/// Performs tunnel actions through the Cloudflare API and on the hosts.
extension CloudflareTunnelClient {
    func perform(_ action: TunnelAction, _ goal: TunnelGoal, _ state: TunnelState, _ work: StepContext) async throws {
        do {
            try await order(action, goal, state, work)
        } catch let failure as Cloudflare.Failure where failure.isAmbiguous {
            // Only report the error, because the request may have succeeded anyway. Cloudflare's state is read again
            // before a retry.
            await work.report("\(failure); checking whether the request succeeded")
        }
    }

    private func order(_ action: TunnelAction, _ goal: TunnelGoal, _ state: TunnelState, _ work: StepContext)
        async throws
    {
        let secret = goal.secrets.first?.reveal() ?? ""
        switch action {
        case .make(let name):
            try await call(.tunnel, "creating the tunnel") { try await client.makeTunnel(named: name, secret: secret) }
        case .rotate(let id):
            try await call(.tunnel, "changing the tunnel's secret") { try await client.change(secret: secret, of: id) }
        case .disconnectConnector(let connector):
            guard let tunnel = state.tunnel else { return }
            try await call(.tunnel, "disconnecting a connector") {
                try await client.disconnect(tunnel.id, connector: connector)
            }
        case .configure:
            guard let tunnel = state.tunnel else { return }
            let rules = Cloudflare.Configuration(goal.ingress(state))
            try await call(.tunnel, "configuring the tunnel's ingress rules") {
                try await client.configure(tunnel.id, rules)
            }
        case .protect(let name): try await protect(name, goal, state)
        case .unprotect(let application): try await unprotect(application, state)
        case .connect(let host): try await connect(host, goal, state, work)
        case .open(let network):
            guard let tunnel = state.tunnel else { return }
            try await call(.tunnel, "opening the private network") {
                try await client.open(network, through: tunnel.id, comment: goal.mark)
            }
        case .close(let route):
            try await call(.tunnel, "closing the private network") { try await client.close(network: route.id) }
        case .point(let name, let old): try await point(name, instead: old, goal, state)
        case .remove(let record):
            guard let zone = state.zone(of: record.name) else { return }
            try await call(.records, "removing the record of \(record.name)") {
                try await client.change(Cloudflare.RecordChanges(old: [record]), of: zone.id)
            }
        case .delete(let tunnel):
            try await call(.tunnel, "deleting the tunnel") {
                try await client.disconnect(tunnel.id, connector: nil)
                try await client.delete(tunnel: tunnel.id)
            }
        }
    }

    /// Replaces the estate's DNS records for a host name with other records, in one batch.
    func replaceOwnRecords(of name: String, with records: [Cloudflare.Record], _ state: TunnelState) async throws {
        let own = state.records.filter { $0.name == name }
        guard let zone = state.zone(of: name), !own.isEmpty else { return }
        try await call(.records, "restoring the DNS records for \(name)") {
            try await client.change(Cloudflare.RecordChanges(old: own, new: records), of: zone.id)
        }
    }

    func point(_ name: String, instead old: [Cloudflare.Record], _ goal: TunnelGoal, _ state: TunnelState)
        async throws
    {
        guard let zone = state.zone(of: name), let tunnel = state.tunnel else { return }
        let record = Cloudflare.Record(
            type: "CNAME",
            name: name,
            content: tunnel.address,
            proxied: true,
            comment: goal.mark
        )
        try await call(.records, "creating the DNS record for \(name)") {
            try await client.change(Cloudflare.RecordChanges(old: old, new: [record]), of: zone.id)
        }
    }

    private func protect(_ name: ProtectedName, _ goal: TunnelGoal, _ state: TunnelState) async throws {
        let title = "\(goal.mark) \(name.hostName)"
        let policy = Cloudflare.AccessPolicy(name: title, people: name.people)
        try await call(.access, "setting up Cloudflare Access for \(name.hostName)") {
            var id = state.policy(for: name, goal.mark)?.id ?? ""
            if id.isEmpty { id = try await client.make(policy) } else { try await client.replace(id, with: policy) }
            // Recreate an existing Access application, because it may have been edited manually.
            if let old = state.application(for: name, goal.mark)?.id { try await client.delete(application: old) }
            try await client.make(Cloudflare.AccessApplication(name: title, domain: name.hostName, policy: id))
        }
    }

    private func unprotect(_ application: Cloudflare.AccessApplication, _ state: TunnelState) async throws {
        try await call(.access, "removing a Cloudflare Access application") {
            if let id = application.id { try await client.delete(application: id) }
            if let id = state.policies.first(where: { $0.name == application.name })?.id {
                try await client.delete(policy: id)
            }
        }
    }

    private func connect(_ host: String, _ goal: TunnelGoal, _ state: TunnelState, _ work: StepContext) async throws {
        guard let tunnel = state.tunnel else { return }
        let resources = TunnelSystem.connector(token: token(goal, tunnel))
        for step in try await changes(of: resources, on: host, work.hosts) {
            guard let resource = resources.first(where: { $0.id == step.resource }) else { continue }
            try await work.hosts.apply(resource, step.change, system: TunnelSystem.name, on: host, report: work.report)
        }
        try await awaitConnection(of: host, goal, work)
    }

    /// Waits for a host's connector to connect. A timeout is fatal only if no other host is connected; otherwise
    /// `trivet status` reports it.
    private func awaitConnection(of host: String, _ goal: TunnelGoal, _ work: StepContext) async throws {
        var last: TunnelStatus?
        for _ in 1...60 where !work.isStopping() {
            last = (try? await status(of: host, work.hosts)) ?? last
            guard (last?.connections ?? 0) == 0 else { return }
            try await ContinuousClock().sleep(for: pause)
        }
        let others = await work.hosts.each(goal.hosts.filter { $0 != host }) { other in
            try await status(of: other, work.hosts)?.connections ?? 0
        }.byHost
        let connected = others.filter { $0.value > 0 }.keys.sorted().joined(separator: " and ")
        let failure = Failure(
            .timeout,
            "the host has no connection to Cloudflare",
            host: host,
            words: last?.problem,
            next: "allow outbound UDP or TCP traffic from the host to port 7844"
        )
        guard !connected.isEmpty else { throw failure }
        await work.report("\(failure.what); requests come through \(connected)")
    }
}

extension TunnelState {
    func zone(of name: String) -> Cloudflare.Zone? {
        zones.filter { name == $0.key || name.hasSuffix(".\($0.key)") }.max { $0.key.utf8.count < $1.key.utf8.count }?
            .value
    }
}

/// A connector's credentials: the account, tunnel ID and secret, as base64-encoded JSON.
struct TunnelToken: Codable, Sendable {
    enum CodingKeys: String, CodingKey {
        case account = "a"
        case tunnel = "t"
        case secret = "s"
    }
    var account: String
    var tunnel: String
    var secret: String

    var text: Secret { Secret(Data(StatusCoding.encoder().text(self).utf8).base64EncodedString()) }
}

extension TunnelToken {
    init?(text: String) {
        guard let data = Data(base64Encoded: text), let token = try? JSONDecoder().decode(Self.self, from: data) else {
            return nil
        }
        self = token
    }
}
