import EngineTypes
import Estate
import Planning

/// The stacks, tasks and jobs that may still be running with outdated settings.
struct OutdatedTasks: Sendable, Equatable {
    /// The stacks that stay outdated until they are deployed.
    var stacks: [String] = []
    /// The updates, tasks and jobs that will finish on their own, each as a phrase that follows "waiting for".
    var ending: [String] = []
}

extension OutdatedTasks {
    init(in swarm: SwarmListing, stacks wanted: [Stack], jobs: [Job]) {
        self.init()
        let deployed = Dictionary(swarm.services.map { ($0.spec.name, $0) }) { first, _ in first }
        for stack in wanted {
            let isOutdated = stack.deployedServices.contains {
                deployed["\(stack.name)_\($0.name)"]?.isBehind($0) == true
            }
            if isOutdated { stacks.append(stack.name) }
            let services = stack.services.compactMap { deployed["\(stack.name)_\($0.name)"] }
            ending += services.filter { $0.isReplacingTasks(in: swarm) }.map { "the update of \($0.spec.name)" }
        }
        for job in jobs {
            guard let run = swarm.services.first(where: { $0.spec.labels?[Labels.job] == job.name }) else { continue }
            // Look up the job's deployed service, because a running job keeps the settings from its start and may be
            // outdated.
            let model = deployed["\(job.stack)_\(job.service)"]
            let updated = model?.updateStatus?.startedAt ?? model?.updated
            if let updated, let started = run.created, started > updated { continue }
            ending.append("the job \(job.name) to end")
        }
    }

    /// Reads the outdated tasks from the Swarm. Returns nil if no manager responds.
    static func read(from hosts: any HostAccess, for design: Design) async -> OutdatedTasks? {
        guard let manager = SwarmState.manager(among: hosts, seen: await SwarmState.read(hosts)),
            let swarm = try? await SwarmListing(of: hosts.docker(on: manager))
        else { return nil }
        return OutdatedTasks(in: swarm, stacks: design.stacks, jobs: design.estate.jobs)
    }
}

extension Docker.Service {
    fileprivate func isBehind(_ wanted: Stack.Service) -> Bool {
        spec.labels?[Labels.configuration] != wanted.configuration || updateStatus?.state == .paused
    }

    /// Whether old tasks are still being replaced. Ignores hosts that are down, whose tasks stay listed as running.
    fileprivate func isReplacingTasks(in swarm: SwarmListing) -> Bool {
        [.updating, .rollbackStarted].contains(updateStatus?.state)
            || swarm.tasks(of: self).contains {
                $0.state == .running && !$0.isServing && $0.node?.status?.state != .down
            }
    }
}
