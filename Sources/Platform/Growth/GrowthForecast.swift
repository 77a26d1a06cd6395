package import EngineTypes
import Escaping
import Estate
package import Planning
import Systems

/// Adds a growth's own steps, its outages and its obstacles to the plan of the grown estate.
package struct GrowthForecast: Sendable {
    private let growth: Growth
    private let files: EstateFiles
    private let services: [Docker.Service]

    package init(_ growth: Growth, files: EstateFiles, services: [Docker.Service]) {
        self.growth = growth
        self.files = files
        self.services = services
    }

    private var stage: GrowthRecord.Stage { growth.record.stage }

    package func complete(_ plan: inout Plan) {
        for index in plan.steps.indices { explain(&plan.steps[index]) }
        plan.steps = addressSteps + plan.steps + (growth.movesVolumes ? volumeSteps : cancellation)
        plan.obstacles += orderObstacles
        guard growth.movesVolumes, stage != .start else { return }
        plan.obstacles += files.obstacles + spaceObstacles + swapObstacles
        let notes: [String] = foreignServices
        if !notes.isEmpty { plan.warnings = (plan.warnings ?? []) + notes }
    }

    private func explain(_ step: inout Plan.Step) {
        guard let host = step.host, growth.record.formerHosts.contains(host) else { return }
        // The local files make way for the mount, and Docker's restart is a part of the change of address.
        if step.resource.kind == Mount.kind || (stage == .address && step.resource.name == "docker.service") {
            step.change.caution = nil
        }
        if step.system == DatabaseSystem.name, step.resource.name == "bootstrap \(host)" {
            step.change.caution = "MariaDB restarts, so its applications show the maintenance page for about 15 s"
        }
    }

    private var tasks: Int { services.reduce(0) { $0 + ($1.tasks?.running ?? 0) } }

    /// A container takes about a second to stop and start, and the last pass lists about 20,000 files a second.
    private func outage(seconds fixed: Int, comparing count: Int = 0) -> String {
        let seconds: Int = fixed + tasks + count / 20_000
        let time: String = seconds < 100 ? "\((seconds + 4) / 5 * 5) s" : "\((seconds + 59) / 60) min"
        return "all applications show the maintenance page for about \(time), plus the time that they need to start"
    }

    private func step(_ id: String, _ system: SystemName, _ change: Change) -> Plan.Step {
        Plan.Step(host: nil, system: system, resource: ResourceID(kind: "step", name: id), change: change, stage: 0)
    }

    private var addressSteps: [Plan.Step] {
        guard stage == .address, let host = growth.formerHosts.first else { return [] }
        let change = Change(
            .restart,
            "move the Swarm of \(host.name) to the address \(host.address)",
            details: ["Docker restarts once, and the Swarm keeps all its services, secrets and history"],
            caution: outage(seconds: 25)
        )
        return [step("move-address \(host.name)", SwarmSystem.name, change)]
    }

    private var cancellation: [Plan.Step] {
        guard stage != .address else { return [] }
        let caution = "the estate file no longer has Ceph, and hosts that have joined stay drained"
        return [step("cancel-growth", VolumesSystem.name, Change(.remove, "call the growth off", caution: caution))]
    }

    private var volumeSteps: [Plan.Step] {
        let count: Int = files.owners.count
        let days: Int = growth.goal.estate.storage.keepRemovedDays
        let copy = Change(
            .create,
            "copy \(count) volume\(count == 1 ? "" : "s") to Ceph, while the applications run",
            details: [files.total.text]
        )
        let exchange = Change(
            .change,
            "switch the volumes to Ceph",
            details: ["the local files stay in \(LocalFiles.keptPrefix)TIME for \(days) day\(days == 1 ? "" : "s")"],
            caution: outage(seconds: 15, comparing: files.total.files)
        )
        let spread = Change(
            .change,
            "spread the services over the hosts",
            details: ["most start on their new host, and any that still crowd a host then restart one at a time"]
        )
        let all = [("copy-volumes", copy), ("switch-volumes", exchange), ("spread", spread)]
        return all.suffix(stage == .start ? 1 : 3).map { step($0, VolumesSystem.name, $1) }
    }

    /// The first host has the standalone databases and the registry.
    private var orderObstacles: [Failure] {
        let names: [String] = growth.record.formerHosts
        guard growth.movesVolumes || stage != .start else {
            let what = "the volumes have moved to Ceph, but the estate file no longer has it"
            return [Failure(.invalid, what, next: "restore the hosts and their `disks`, then run `trivet apply`")]
        }
        guard growth.goal.estate.hosts.prefix(names.count).map(\.name) != names else { return [] }
        let what =
            "\(names.joined(separator: " and ")) must stay first under `hosts`, because the order decides the roles"
        return [Failure(.invalid, what, next: "list the new hosts last")]
    }

    /// Ceph keeps each file on three hosts, so no host counts for more than a third.
    private var capacity: Int {
        let sizes: [Int] = files.hosts.map(\.files.diskBytes).sorted(by: >)
        let shares: [Int] = (0..<StorageEngine.minimumHosts).map { skipped in
            sizes.dropFirst(skipped).reduce(0, +) / (StorageEngine.minimumHosts - skipped)
        }
        return shares.min() ?? 0
    }

    private var spaceObstacles: [Failure] {
        let images: Int = files.hosts.first?.files.registryBytes ?? 0
        let room = Int(Double(capacity) * CephSettings.ratios.nearFull)
        var found: [Failure] = []
        if files.total.bytes + images > room {
            let needed: String = ByteCount.text(Int(Double(files.total.bytes + images) / CephSettings.ratios.nearFull))
            let what =
                "the volumes (\(ByteCount.text(files.total.bytes))) and images (\(ByteCount.text(images))) do not fit "
                + "into Ceph, which has room for \(ByteCount.text(room))"
            found.append(Failure(.refused, what, next: "give each of three hosts more than \(needed) under `disks`"))
        }
        let config = VolumeConfig(estate: growth.goal.estate, stacks: growth.goal.stacks)
        if let quota = config.registry?.quota(of: capacity), images > quota {
            let what =
                "the registry's images (\(ByteCount.text(images))) exceed its quota in Ceph, \(ByteCount.text(quota))"
            found.append(Failure(.refused, what, next: "raise `registry.quota`, or run `trivet image remove`"))
        }
        for (name, entry) in config.volumes.sorted(by: { $0.key < $1.key }) {
            let bytes: Int = files.hosts.compactMap { $0.files.volumes[name]?.bytes }.max() ?? 0
            guard let quota = entry.quota, bytes > quota else { continue }
            let what =
                "the volume \(name) has \(ByteCount.text(bytes)), but Ceph would enforce its quota of \(ByteCount.text(quota))"
            found.append(Failure(.refused, what, next: "raise its `quota` in the estate file"))
        }
        return found
    }

    private var swapObstacles: [Failure] {
        PendingSwap.all(among: services).filter { $0.operation != .growth }.map { swap in
            Failure(.refused, "the estate cannot grow until \(swap.title) has finished", next: "run `\(swap.command)`")
        }
    }

    private var foreignServices: [String] {
        let foreign = services.filter { $0.spec.labels?[Labels.estate] == nil && !$0.isJob }
        return Dictionary(grouping: foreign) { $0.spec.labels?[Labels.stack] ?? $0.spec.name }.sorted {
            $0.key < $1.key
        }
        .map { name, own in
            let effect: String =
                own.contains(where: \.usesVolumes) ? "It restarts with the others, and stays" : "It stays"
            return "Trivet did not deploy \(name). \(effect) on its host.".visible
        }
    }
}

extension LocalFiles {
    /// The start of the name under which a host keeps its local files after the switch. The Unix time follows.
    package static let keptPrefix = "\(VolumeConfig.root)-before@"
}

extension Docker.Service {
    /// Whether the service may read or write below `/srv/trivet`.
    package var usesVolumes: Bool {
        !trivetVolumes.isEmpty || mounts.contains { Paths.isWithin($0.source ?? "", VolumeConfig.root) }
    }
}
