import EngineTypes
import Estate
import Planning
import Systems
import Workspace

/// Keeps the stacks of a recovered estate from starting before their data is back. They would create empty volumes and
/// tables, which a restore skips and the next backup saves.
enum RecoveryCheck {
    /// Returns an error if the design deploys a stack for the first time whose data has not been restored.
    static func refusal(of design: Design, _ hosts: any HostAccess) async -> Failure? {
        guard !design.observed.recoveredData.isEmpty, design.selection.hasEstate,
            design.selection.has(StacksSystem.name)
        else {
            return nil
        }
        var missing = awaitedData(of: design.stacks, in: design)
        // Hosts without a Swarm have not been set up, so nothing can have been restored.
        if let manager = SwarmState.manager(among: hosts, seen: await SwarmState.read(hosts)) {
            let services: [Docker.Service] = (try? await SwarmManager(manager, of: hosts).services()) ?? []
            let deployed: [String] = services.compactMap { $0.spec.labels?[Labels.stack] }
            let awaited = awaitedData(of: design.stacks.filter { !deployed.contains($0.name) }, in: design)
            missing = await PresentData.missing(among: awaited, in: design.estate, hosts)
        }
        guard !missing.isEmpty else { return nil }
        let names: String = missing.map(\.rawValue).joined(separator: ", ").visible
        return Failure(
            .refused,
            "some of the stacks' data has not been restored since the recovery: \(names)",
            next: "run `trivet restore --all`, then `trivet apply`. "
                + "To start without an item, delete its line from \(Workspace.lastData)"
        )
    }

    /// Every stack needs the registry, because its restore is skipped once a build has pushed an image.
    private static func awaitedData(of stacks: [Stack], in design: Design) -> [BackupItem] {
        var used: Set<BackupItem> = []
        for stack in stacks {
            let names: [String] = stack.services.map { "\(stack.name)_\($0.name)" }
            used.formUnion(
                design.observed.recoveredData.filter { names.contains(ImageVolume.owner(of: $0.volume) ?? "") }
            )
            let volumes: [String] = stack.mountedVolumes + stack.ownAndBorrowedVolumes.map(\.name)
            used.formUnion(volumes.map { BackupItem(.volume, $0) })
            used.formUnion(HostData.all(of: stack).map(\.item))
            used.formUnion(stack.databases(in: design.estate))
            if design.estate.registry != nil { used.insert(BackupItem(.registry)) }
        }
        return used.intersection(design.observed.recoveredData).sorted()
    }
}
