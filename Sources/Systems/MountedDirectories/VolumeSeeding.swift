package import Estate
package import Planning

/// Copies the directories that Compose files mount into the volumes that replace them, and later their edits. This runs
/// before the deployment, which would create the volumes empty.
package struct VolumeSeeding: ClusterStep {
    package struct State: Sendable {
        var directories: [MountedDirectory] = []
        /// The error that prevents all comparisons.
        var failure: Failure?
        /// The errors of hosts whose own volumes could not be read.
        var unseen: [Failure] = []
        var isPlanning = false
    }

    package struct Action: ClusterAction {
        var directory: MountedDirectory
        var copy: MountedDirectory.Copy
        /// The host that has the local volume, or nil if the volume is on shared storage.
        package var host: String?
        /// Whether the action creates only the mount points of nested volumes, and the volume if it is missing.
        var isForMountPoints = false

        package var changesCluster: Bool { false }
        package var id: String {
            let verb: String = isForMountPoints ? "nest" : copy.state == nil ? "fill" : "edit"
            return "\(verb) \(directory.volume.name)" + (host.map { " on \($0)" } ?? "")
        }
        package var change: Change {
            isForMountPoints ? directory.mountPointsChange : directory.change(for: copy.outcome)
        }
    }

    private static let file = ShellFile(PackageResources.seed_sh)
    private let design: Design
    private let local: any LocalDirectories
    private let volumes: [DeployableVolume]

    package var subject: String { "the mounted directories" }
    package var hint: String { "see `trivet volume list`, then run the same command again" }

    /// Returns nil if no volume takes its content from a directory.
    package init?(_ design: Design) {
        var seen: Set<String> = []
        let volumes: [DeployableVolume] = design.stacks.flatMap(\.ownAndBorrowedVolumes).filter {
            ($0.seed != nil || $0.isReadOnly == true || $0.nested != nil) && seen.insert($0.name).inserted
        }
        guard !volumes.isEmpty, let local = design.services.localDirectories else { return nil }
        self.design = design
        self.local = local
        self.volumes = volumes
    }

    /// Builds the command that pipes a tar archive of these paths into `receiver`. It adds no entries of a directory.
    package static func sending(_ paths: [String], of directory: String, to receiver: Command) -> Command {
        let lines: [String] = paths.map { "./\($0)\n" }
        return file.call(
            "send",
            [directory, receiver.executable] + receiver.arguments,
            shell: ["bash", "-o", "pipefail"],
            input: lines.joined(),
            timeout: 3600
        )
    }

    private var isShared: Bool { design.estate.storage.engine == .ceph }

    package func observe(_ hosts: any HostAccess) async -> State {
        let request = VolumeFilesRequest.states(volumes: volumes.map(\.name))
        let read: HostResults<[String: VolumeCopyState]> = await hosts.each { host in
            try await hosts.volumeFiles(request, on: host, as: [String: VolumeCopyState].self)
        }
        let names: [String] = design.estate.hosts.map(\.name).filter { read.byHost[$0] != nil }
        guard !names.isEmpty else {
            let none = Failure(.timeout, "cannot list the volumes on any host", next: "trivet status")
            return State(failure: read.failures.first ?? none)
        }
        var state = State(unseen: isShared ? [] : read.failures)
        for volume in volumes {
            var copies: [MountedDirectory.Copy] = names.map {
                MountedDirectory.Copy(host: $0, state: read.byHost[$0]?[volume.name])
            }
            // A host on which CephFS is not mounted yet sees no volume.
            if isShared { copies = [copies.first(where: { $0.state != nil }) ?? copies[0]] }
            var directory = MountedDirectory(volume: volume, copies: copies)
            do {
                try await directory.compare(using: local, hosts)
                try await directory.findMountPoints(hosts)
            } catch {
                return State(
                    failure: Failure.of(error, while: "comparing the volume \(volume.name) with its directory")
                )
            }
            state.directories.append(directory)
        }
        return state
    }

    /// Returns the design's stacks, with the revisions that their services' volumes have after this step.
    package func stacksWithRevisions(_ hosts: any HostAccess) async -> [Stack] {
        var revisions: [String: String] = [:]
        for directory in await observe(hosts).directories { revisions[directory.volume.name] = directory.revision }
        var stacks = design.stacks
        for (index, stack) in design.stacks.enumerated() {
            guard stack.ownAndBorrowedVolumes.contains(where: { revisions[$0.name] != nil }),
                let document = try? StackDocument(stack.text.reveal())
            else { continue }
            for (number, service) in stack.services.enumerated() {
                let mounted: [String] = document.volumes(of: service.name, in: stack.name)
                stacks[index].services[number].revisions = revisions.filter { mounted.contains($0.key) }
            }
        }
        return stacks
    }

    package func expecting(_ steps: [Plan.Step], in state: State) -> State {
        var state = state
        state.isPlanning = true
        return state
    }

    package func decide(_ state: State) -> Decision<Action> {
        var decision = Decision<Action>(failure: state.failure)
        decision.refusals = state.unseen
        for directory in state.directories {
            decision.warnings += directory.warnings
            if let obstacle = directory.lackOfFiles { decision.obstacles.append(obstacle) }
            for copy in directory.copies where directory.local != nil {
                let host: String? = isShared ? nil : copy.host
                if let obstacle = directory.obstacle(for: copy, on: design.estate.hosts.count > 1 ? host : nil) {
                    decision.obstacles.append(obstacle)
                } else if Self.needsAction(copy) {
                    decision.actions.append(Action(directory: directory, copy: copy, host: host))
                }
            }
            let isCreatedEmpty: Bool = directory.volume.seed == nil && directory.volume.needsMountPoints == true
            for copy in directory.copies where copy.lacksMountPoints || copy.state == nil && isCreatedEmpty {
                let host: String? = isShared ? nil : copy.host
                decision.actions.append(Action(directory: directory, copy: copy, host: host, isForMountPoints: true))
            }
        }
        // Only a plan is checked for obstacles, and a conflict may arise while it is applied.
        if !state.isPlanning, let obstacle = decision.obstacles.first { return Decision<Action>(failure: obstacle) }
        return decision
    }

    private static func needsAction(_ copy: MountedDirectory.Copy) -> Bool {
        guard let state = copy.state else { return true }
        guard let outcome = copy.outcome else { return false }
        guard state.hasRecord else { return !outcome.record.isEmpty }
        return state.listing != ListedFile.digest(of: outcome.record)
    }

    package func perform(_ action: Action, _ state: State, _ work: StepContext) async throws {
        if action.isForMountPoints { return try await makeMountPoints(action, work) }
        let first: String = ProgressTicker.copying + "connecting"
        try await ProgressTicker.run(first, every: ProgressTicker.lineInterval, show: work.report, erase: {}) {
            ticker in
            try await copyFiles(action, work, ticker)
        }
    }

    private func copyFiles(_ action: Action, _ work: StepContext, _ ticker: ProgressTicker) async throws {
        let volume = action.directory.volume
        guard let host = design.estate.host(named: action.copy.host), let seed = volume.seed,
            let content = action.directory.local
        else { return }
        let place: [String] = [VolumeConfig.root, design.estate.storage.engine.rawValue, volume.name]
        let what = "copying \(seed.visible) to the volume \(volume.name) failed"
        let next = "fix the reported error, then run the same command again"
        let outcome = action.copy.outcome
        let edited: [String]? = outcome.map { $0.edits.filter(\.needsContent).map(\.path) }
        let paths: [String] = edited ?? ([""] + content.files.keys.sorted())
        let sizes: [Int] = paths.map { TarRecords.archivedSize(of: content.files[$0]?.size ?? 0) }
        let total: Int = sizes.reduce(0, +)
        let script: String = Self.file.script("unpack", place, values: ["RECORDS": TarRecords.options])
        let sent = try await local.send(paths, of: seed, to: script, on: host) { (bytes: Int) in
            ticker.set("\(ProgressTicker.copying)\(ByteCount.text(min(bytes, total))) of \(ByteCount.text(total))")
        }
        guard sent.succeeded else {
            throw Failure(.refused, what, host: host.name, words: Failure.tail(sent.errors), next: next)
        }
        ticker.set("\(ProgressTicker.copying)writing \(ByteCount.text(total)) to the disk")
        let revision = action.directory.revision
        var request = VolumeFilesRequest.prepare(volume: volume.name, record: content.record, revision: revision)
        if let outcome {
            request = .edit(volume: volume.name, edits: outcome.edits, record: outcome.record, revision: revision)
        }
        try await work.hosts.run(request.command(), on: host.name, what, next: next)
        guard outcome == nil else { return }
        let publishing = Self.file.call("publish", place + [volume.owner ?? ""], timeout: 3600).whileProgressing
        try await work.hosts.run(publishing, on: host.name, what, next: next)
        if volume.nested != nil { try await makeMountPoints(action, work) }
    }

    private func makeMountPoints(_ action: Action, _ work: StepContext) async throws {
        let volume = action.directory.volume
        let place: [String] = [VolumeConfig.root, design.estate.storage.engine.rawValue, volume.name]
        var commands: [Command] = []
        if action.isForMountPoints, action.copy.state == nil {
            let recording = try VolumeFilesRequest.prepare(volume: volume.name, record: [:], revision: nil).command()
            let publishing = Self.file.call("publish", place + [volume.owner ?? ""], timeout: 3600)
            commands = [Self.file.call("stage", place, timeout: 3600), recording, publishing]
        }
        commands.append(
            try VolumeFilesRequest.makeMountPoints(volume: volume.name, places: volume.mountPoints).command()
        )
        let what = "creating the mount points in the volume \(volume.name) failed"
        for command in commands { try await work.hosts.run(command, on: action.copy.host, what, next: hint) }
    }

    /// The volumes that each host has.
    static func volumes(on hosts: any HostAccess) async -> [String: [String]] {
        await hosts.each {
            try await hosts.run(Command("ls", ["\(VolumeConfig.root)/volumes"], timeout: 20), on: $0).lines
        }.byHost
    }
}
