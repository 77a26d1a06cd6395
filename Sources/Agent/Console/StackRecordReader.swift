import AgentAPI
import Engines
import Platform
import Systems

/// Reads the records of all stacks from the local Docker, which must be a Swarm manager.
struct StackRecordReader: Sendable {
    let context: AgentContext

    func read() async throws -> [String: StackRecord] {
        let services: [Docker.Service] = try await context.docker.services()
        let histories: [ReleaseHistory] = try await context.docker.releaseHistories()
        let settings: [StackUpdates] = try await context.agent.get(ImageUpdatesAPI.settings)
        return StackRecord.all(services: services, settings: settings, histories: histories)
    }
}
