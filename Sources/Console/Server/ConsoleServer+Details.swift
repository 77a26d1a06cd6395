import AgentAPI
import FoundationEssentials
import Hosts
import Planning
import Platform
import Systems

extension ConsoleServer {
    /// The reports of a page. They are cached, because a browser reloads its page after every change in the estate.
    struct CachedDetails {
        var details: ConsoleDetails
        var expiry: ContinuousClock.Instant
    }

    /// Returns the selected reports. They are all nil if no agent responds, or if the agent is too old to have them.
    func details(_ selection: ConsoleDetails.Selection?, for snapshot: Snapshot) async -> ConsoleDetails {
        guard let selection, snapshot.isLive(Date()) else { return ConsoleDetails() }
        let now = ContinuousClock.now
        if let cached = state.value.details[selection], cached.expiry > now { return cached.details }
        let found: ConsoleDetails = (try? await fetch(selection)) ?? ConsoleDetails()
        let fresh = CachedDetails(details: found, expiry: ContinuousClock.now + Duration.seconds(10))
        state.change { state in
            state.details = state.details.filter { $0.value.expiry > now }
            state.details[selection] = fresh
        }
        return found
    }

    private func fetch(_ selection: ConsoleDetails.Selection) async throws -> ConsoleDetails {
        let target = ConsoleAPI.request(for: selection).target
        let text: String = try await withDeadline(seconds: 8) {
            try await source.text(at: target)
        } onExpiry: {
            Planning.Failure(.timeout, "no agent sent the reports in time")
        }
        return try AgentBody.decode(Array(text.utf8))
    }
}
