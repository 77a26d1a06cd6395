package import Planning
import Systems

extension Blueprint {
    /// Returns the desired state with only the selected hosts and subsystems. Stages that become empty are kept, so
    /// that stage indices do not change.
    func selecting(_ selection: Selection) -> Blueprint {
        Blueprint(
            stages: stages.map { stage in
                switch stage {
                case .hosts(let all):
                    let kept = all.filter { selection.has(host: $0.key) }
                    return .hosts(kept.mapValues { items in items.filter { selection.has($0.system) } })
                case .step(let system, _):
                    return selection.has(system) && selection.hasEstate ? stage : .hosts([:])
                case .estate(let items):
                    return .estate(selection.hasEstate ? items.filter { selection.has($0.system) } : [])
                }
            }
        )
    }

    /// Schedules the removal of resources that hosts still have but the estate no longer defines. The removals go into
    /// the last per-host stage.
    mutating func retire(from hosts: any HostAccess, full: Blueprint, selection: Selection) {
        // Deploying a single stack never removes other resources.
        guard selection.stack == nil else { return }
        let last = stages.lastIndex { if case .hosts = $0 { true } else { false } }
        guard let last, case .hosts(var all) = stages[last] else { return }
        for host in hosts.reachable where selection.has(host: host) {
            let manifest = hosts.facts(of: host)?.manifest ?? []
            all[host, default: []] += Planner.retired(
                manifest: manifest.filter { record in !full.steps.contains { $0.keeps(record.resource, on: host) } },
                keeping: full.items(on: host),
                systems: selection.has
            )
        }
        stages[last] = .hosts(all)
    }

    /// Keeps only the part that one step of a growth applies.
    mutating func narrow(to scope: GrowthTerms.Scope) {
        stages = stages.map { (stage: Stage) -> Stage in
            switch (scope, stage) {
            case (.forecast, _), (.everything, _): stage
            case (.packages, .hosts(let all)):
                .hosts(all.mapValues { $0.filter { $0.resource.id.kind == Packages.kind } })
            case (.takeovers, .step(_, let step)) where (step as? VolumeTakeover)?.timing == .first: stage
            default: .hosts([:])
            }
        }
    }

    var steps: [any ClusterStep] {
        stages.compactMap { stage in if case .step(_, let step) = stage { step } else { nil } }
    }

    /// Returns a host's desired resources from all stages.
    func items(on host: String) -> [Item] {
        stages.flatMap { stage -> [Item] in
            if case .hosts(let all) = stage { all[host] ?? [] } else { [] }
        }
    }
}

extension Selection {
    /// Selects what `trivet deploy` applies: one stack, the volume settings, its update settings and its DNS records.
    package init(stack: String) {
        self.init(only: [
            StacksSystem.name, TunnelSystem.name, DNSSystem.name, VolumesSystem.name, ImageUpdatesSystem.name,
        ])
        self.stack = stack
    }
}
