package import EngineTypes
import Estate
import Planning

/// Switches the DNS records of one application between its old server and the estate's tunnel. Each method can be
/// repeated after an interruption.
package struct TunnelNameSwitch: Sendable {
    /// The old server's DNS records by host name. A name has none if a wildcard record covered it.
    package typealias OldRecords = [String: [Cloudflare.Record]]

    private var goal: TunnelGoal
    private let api: CloudflareTunnelClient

    package init(_ names: [String], goal: TunnelGoal, api: CloudflareTunnelClient) {
        self.goal = goal
        self.api = api
        self.goal.names = goal.names.filter { names.contains($0) }
    }

    /// Returns nil if the estate's tunnel publishes none of the stack's host names.
    package init?(stack: String, in design: Design) {
        guard let step = TunnelSystem.step(in: design), let spec = design.estate.stack(named: stack) else { return nil }
        self.init(spec.routes.map(\.hostName), goal: step.goal, api: step.api)
        guard !names.isEmpty else { return nil }
    }

    package var names: [String] { goal.names }

    /// Returns the records of the names that do not lead to the estate yet. It fails if they could not be switched.
    package func oldRecords() async throws -> OldRecords {
        let state = try await readyState()
        return pendingNames(state).reduce(into: [:]) { all, name in
            var records = state.foreign[name] ?? []
            for index in records.indices { records[index].id = nil }
            all[name] = records
        }
    }

    package func pointToEstate() async throws {
        let state = try await readyState()
        for name in pendingNames(state) {
            try await api.point(name, instead: state.foreign[name] ?? [], goal, state)
        }
    }

    /// Restores the records of the names that still lead to the estate.
    package func restore(_ saved: OldRecords) async throws {
        let state = try await api.tunnelAndRecords(goal)
        for name in names {
            guard let records = saved[name] else { continue }
            try await api.replaceOwnRecords(of: name, with: records.filter { $0.name == name }, state)
        }
    }

    private func pendingNames(_ state: TunnelState) -> [String] {
        names.filter { name in !state.records.contains { $0.name == name } }
    }

    private func readyState() async throws -> TunnelState {
        let state = try await api.tunnelAndRecords(goal)
        for name in names {
            let needsLogin = goal.protected.contains { $0.hostName == name }
            let lacksLogin = needsLogin && !state.ingress.contains { $0.hostname == name }
            guard state.secretAge != nil, state.zone(of: name)?.status == .active, !lacksLogin else {
                throw Failure(
                    .refused,
                    "the estate's Cloudflare tunnel is not set up for \(name) yet",
                    next: "run `trivet apply`, then run the same command again"
                )
            }
        }
        return state
    }
}
