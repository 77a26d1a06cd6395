import AgentAPI
import EngineTypes
import Estate
import FoundationEssentials
import Planning
import Systems

/// Checks that deployed stacks will still find their data. A half-finished data replacement, a renamed volume, or a move
/// to another host or database server could make a service start without it.
struct StackDataCheck {
    /// The stacks that cannot be deployed or removed, by name.
    var refusals: [String: Failure] = [:]
    /// The errors that stop the whole plan, because its other steps change the volumes in question.
    var obstacles: [Failure] = []
    var warnings: [String] = []

    /// Returns the stacks whose services an unfinished swap keeps stopped. They need the check even without a change,
    /// because an empty plan would otherwise report them as deployed.
    ///
    /// - Parameter observed: the state of each stack, in the order of the names.
    static func heldStacks(_ names: [String], _ observed: [Observation]) -> [String] {
        zip(names, observed).compactMap { (name: String, observation: Observation) -> String? in
            let stack = try? JSONDecoder().decode(Stack.Observed.self, from: Data((observation.json ?? "").utf8))
            return stack?.services.contains { $0.hold != nil } == true ? name : nil
        }
    }

    /// Checks whether the changed stacks will still find their data.
    ///
    /// - Parameter changed: the names of the stacks that the plan deploys or removes, or that are held.
    static func run(on changed: Set<String>, in design: Design, _ hosts: any HostAccess) async -> StackDataCheck {
        let stacks = design.stacks.filter { changed.contains($0.name) }
        // Before the Swarm is initialised, there are no services to check.
        guard !changed.isEmpty, let manager = SwarmState.manager(among: hosts, seen: await SwarmState.read(hosts))
        else {
            return StackDataCheck()
        }
        var check = StackDataCheck()
        do {
            let swarm = SwarmManager(manager, of: hosts)
            let services = try await swarm.services()
            let swaps = PendingSwap.all(among: services).filter { swap in
                design.ownSwap?.finishes(swap) != true && (design.growth == nil || swap.operation != .growth)
            }
            let renames = VolumeRenames(design: design, services: services)
            let needsVolumes = !swaps.isEmpty || !stacks.flatMap(renames.unmountedVolumes).isEmpty
            let present = needsVolumes ? try? await hosts.ask(VolumesAPI.estate) : nil
            for name in changed.subtracting(stacks.map(\.name)) {
                check.refusals[name] = swaps.compactMap { $0.refusal(toRemove: name, services: services) }.first
                check.warnings += swaps.compactMap { $0.warning(aboutRemoving: name) }
            }
            let moves = DatabaseMoveCheck(
                estate: design.estate,
                services: services,
                volumes: DatabaseVolumes(hosts: hosts)
            )
            // `trivet db move` deploys such files itself, and brings the data along.
            let unmoved = await moves.refusals(of: design.ownSwap?.isMove == true ? [] : stacks)
            for stack in stacks {
                let refusals = swaps.compactMap {
                    $0.refusal(of: stack, in: design.estate, services: services, present: present)
                }
                let grouping = try await VolumeGroupCheck.refusal(of: stack, in: design, swarm, hosts)
                check.refusals[stack.name] = refusals.first ?? unmoved[stack.name] ?? grouping
                check.obstacles += try await NestedVolumeCheck(stack, in: design, services: services).obstacles(hosts)
                check.warnings += renames.warnings(for: stack, present: present)
            }
        } catch {
            for name in changed {
                check.refusals[name] = Failure.of(error, while: "checking the stack \(name) for unfinished data swaps")
            }
        }
        return check
    }
}
