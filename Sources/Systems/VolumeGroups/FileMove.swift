package import EngineTypes
package import Estate
package import Planning

/// Gives another host to a pinned service and to the services that share its files. Trivet does not copy the files, so
/// the operator must say what has become of them.
package struct FileMove: Sendable {
    package enum Files: String, Sendable, CaseIterable {
        /// The operator has copied or restored the files to the new host.
        case copied
        /// The services start with whatever the new host has, which is usually nothing.
        case lost
    }

    private let name: String
    private let members: [Docker.Service]
    private let target: Docker.Node
    private let swarm: SwarmSnapshot

    /// Returns nil if the service is not pinned, or if the host is known to have its files.
    package init?(_ name: String, to host: String, in swarm: SwarmSnapshot) throws {
        guard let service = swarm.services.first(where: { $0.spec.name == name }), service.isPinned else { return nil }
        guard let target = swarm.nodes.first(where: { $0.name == host && $0.isReady && !$0.isDrained }) else {
            throw Failure(
                .refused,
                "\(name) cannot move to \(host), which is unavailable or drained",
                next: "trivet status"
            )
        }
        guard !target.hasFiles(of: name) else { return nil }
        let homes = swarm.nodes.hosts(withFilesOf: name)
        let neighbours = swarm.services.filter { $0.isPinned && swarm.nodes.hosts(withFilesOf: $0.spec.name) == homes }
        let groups: [[Docker.Service]] = HostMount.groups(of: neighbours) { $0.hostMounts }
        let own: [Docker.Service] = groups.first { group in group.contains { $0.id == service.id } } ?? [service]
        self.name = name
        members = own.sorted { $0.spec.name < $1.spec.name }
        self.target = target
        self.swarm = swarm
    }

    package var mounts: [HostMount] { members.flatMap(\.hostMounts) }
    private var names: [String] { members.map(\.spec.name) }
    private var title: String { names.joined(separator: ", ") }

    /// Throws if the services would start without their files, or could still change the files that were copied.
    package func check(_ statement: Files?, against files: HostFiles) throws {
        func refusal(_ reason: String, next: String) -> Failure {
            Failure(.refused, "\(title) cannot move to \(target.name): \(reason)", next: next)
        }
        let advice = Self.advice(for: name, to: target.name)
        let mounts: [HostMount] = self.mounts.filter(\.isLocal)
        let places = Set(mounts.map(\.place)).sorted().joined(separator: ", ")
        guard let statement else { throw refusal("the files in \(places) would stay behind", next: advice) }
        let ready = Set(swarm.nodes.filter(\.isReady).map(\.id))
        let active: [Docker.Task] = swarm.tasks.filter { $0.hasContainer && ready.contains($0.node ?? "") }
        if let running = members.first(where: { member in active.contains { $0.service == member.id } }) {
            let next = "run `trivet service pause \(running.spec.name)` before you copy the files"
            throw refusal("\(running.spec.name) is still running", next: next)
        }
        guard files.contents[target.name] != nil else {
            throw refusal("the host does not respond", next: "trivet status")
        }
        guard statement == .copied else { return }
        let homes = swarm.nodes.hosts(withFilesOf: name)
        let lacking: [HostMount] = mounts.filter { !files.holders(of: $0).contains(target.name) }
        let leftBehind: [HostMount] = lacking.filter { !files.holders(of: $0).isDisjoint(with: homes) }
        let lacksAllData: Bool = mounts.filter(\.isWritable).allSatisfy { lacking.contains($0) }
        guard let missing = leftBehind.first ?? (lacksAllData ? lacking.first(where: \.isWritable) : nil) else {
            return
        }
        throw refusal("\(missing.place) has no files there", next: advice)
    }

    /// Returns the paths to create on the new host before the services start.
    package func missingPaths(in files: HostFiles) -> [String] { files.missingPaths(of: mounts, on: target.name) }

    /// The commands that move the labels on a manager. The old ones go first, so that two hosts never have them.
    package var commands: [Command] {
        let removals: [Command] = swarm.nodes.compactMap { node in
            let present: [String] = names.filter { node.hasFiles(of: $0) }
            return present.isEmpty ? nil : Self.labelling(node, adding: [], removing: present)
        }
        return removals + [Self.labelling(target, adding: names, removing: [])]
    }

    /// Returns what the move is waiting for, or nil when all services that can start are running.
    package func remainder(in swarm: SwarmSnapshot) -> String? {
        let late: [Docker.Service] = members.filter { member in
            guard !member.isJob, meetsConstraints(of: member) else { return false }
            let tasks: [Docker.Task] = swarm.tasks.filter { $0.service == member.id && $0.node == target.id }
            let running: Int = tasks.count { $0.isWanted && $0.status?.state == .running }
            return running + member.finished(among: swarm.tasks).count < member.wantedReplicas
        }
        return late.isEmpty ? nil : "\(late.map(\.spec.name).joined(separator: ", ")) to start on \(target.name)"
    }

    package var outcome: String {
        let moved = "\(target.name) is now the host of \(title)"
        guard members.allSatisfy({ meetsConstraints(of: $0) }) else {
            return "\(moved); change the placement constraints that exclude it, and run `trivet apply`"
        }
        let paused: [String] = members.filter { $0.spec.labels?[Labels.paused] != nil }.map(\.spec.name)
        guard !paused.isEmpty else { return moved }
        return "\(moved); continue with `\(paused.map { "trivet service resume \($0)" }.joined(separator: " && "))`"
    }

    private func meetsConstraints(of service: Docker.Service) -> Bool {
        var node = target
        node.spec?.labels?[FilesLabel.key(of: service.spec.name)] = FilesLabel.value
        return service.isAllowed(on: node)
    }

    package static func labelling(_ node: Docker.Node, adding added: [String], removing removed: [String]) -> Command {
        let additions: [String] = added.map { "--label-add=\(FilesLabel.key(of: $0))=\(FilesLabel.value)" }
        let removals: [String] = removed.map { "--label-rm=\(FilesLabel.key(of: $0))" }
        return Command("docker", ["node", "update"] + additions + removals + [node.id])
    }

    static func advice(for service: String, to host: String = "HOST") -> String {
        "pause the service, copy its files, and run `trivet service move \(service) \(host) --files copied`. "
            + "To start without them, use `--files lost`"
    }

    static func adviceWithoutHost(for services: [String]) -> String {
        "\(services.joined(separator: ", ")) cannot start, because the host with the files has left the Swarm. Restore "
            + "the files on a host, and run `trivet service move \(services.first ?? "") HOST --files copied`. "
            + "To start without them, use `--files lost`."
    }
}
