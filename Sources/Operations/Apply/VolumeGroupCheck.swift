import AgentAPI
import Estate
import Planning
import Systems

/// Checks that services which share a volume can be placed on one host without staying down or losing their files.
enum VolumeGroupCheck {
    static func refusal(of stack: Stack, in design: Design, _ manager: SwarmManager, _ hosts: any HostAccess)
        async throws -> Failure?
    {
        guard stack.services.contains(where: { $0.groupVolumes != nil }) else { return nil }
        let upgradesAgents = design.selection.stack == nil && design.selection.has(AgentsSystem.name)
        if !upgradesAgents, (try? await hosts.ask(VolumeGroupsAPI.isSupported)) != true {
            return Failure(
                .refused,
                "services of the stack \(stack.name) share a volume, and no agent that can keep them together responds",
                next: "run `trivet apply` to upgrade and start the agents"
            )
        }
        guard design.estate.storage.engine == .directory else { return nil }
        return refusal(toGather: stack, in: try await manager.listing())
    }

    /// Returns an error if services that share a volume run on different hosts. Without CephFS, moving them together
    /// would leave volumes behind.
    static func refusal(toGather stack: Stack, in swarm: SwarmListing) -> Failure? {
        for group in VolumeLabel.groups(of: stack.services, volumes: { Set($0.groupVolumes ?? []) }) {
            let names = Set(group.map { "\(stack.name)_\($0.name)" })
            let tasks = swarm.tasks.filter { names.contains($0.service) && $0.isServing }
            guard Set(tasks.map(\.host)).count > 1 else { continue }
            return Failure(
                .refused,
                "services of the stack \(stack.name) share a volume, but run on different hosts and see different files",
                words: tasks.map { "\($0.name) runs on \($0.host)" }.sorted().joined(separator: "\n"),
                next: "bring their files to one host with `trivet volume copy`, and the services with "
                    + "`trivet service move`. To leave them as they are, set `exclusive: false` for the volume"
            )
        }
        return nil
    }
}
