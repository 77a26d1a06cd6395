import Estate
package import Planning

/// Copies directories next to Compose files into the volumes that replace them. This runs before the deployment, which
/// would create the volumes empty.
package struct VolumeSeeding: ClusterStep {
    package struct Action: ClusterAction {
        var volume: DeployableVolume
        /// The host to which the files are sent.
        var receiver: String
        /// The host that gets the local volume, or nil if the volume is on shared storage.
        package var host: String?

        package var changesCluster: Bool { false }
        package var id: String { "fill \(volume.name)" + (host.map { " on \($0)" } ?? "") }
        package var change: Change {
            Change(.create, "create the volume \(volume.name) with the files of \(volume.seed ?? "")")
        }
    }

    private static let file = ShellFile(PackageResources.seed_sh)
    private let design: Design
    private let volumes: [DeployableVolume]

    package var subject: String { "the initial content of the volumes" }
    package var hint: String { "see `trivet volume list`, then run the same command again" }

    /// Returns nil if no volume takes its initial content from a directory.
    init?(_ design: Design) {
        var seen: Set<String> = []
        volumes = design.stacks.flatMap(\.ownAndBorrowedVolumes).filter {
            $0.seed != nil && seen.insert($0.name).inserted
        }
        guard !volumes.isEmpty else { return nil }
        self.design = design
    }

    package static func sending(_ directory: String, to receiver: Command) -> Command {
        file.call(
            "send",
            [directory, receiver.executable] + receiver.arguments,
            shell: ["bash", "-o", "pipefail"],
            timeout: 3600
        ).whileProgressing
    }

    package func observe(_ hosts: any HostAccess) async -> [String: [String]] { await Self.volumes(on: hosts) }

    /// The volumes that each host has.
    static func volumes(on hosts: any HostAccess) async -> [String: [String]] {
        await hosts.each {
            try await hosts.run(Command("ls", ["\(VolumeConfig.root)/volumes"], timeout: 20), on: $0).lines
        }.byHost
    }

    package func decide(_ present: [String: [String]]) -> Decision<Action> {
        let hosts = design.estate.hosts.map(\.name).filter { present[$0] != nil }
        guard let first = hosts.first else {
            return Decision(failure: Failure(.timeout, "cannot list the volumes on any host", next: "trivet status"))
        }
        let actions = volumes.flatMap { volume -> [Action] in
            let lacking = hosts.filter { present[$0]?.contains(volume.name) == false }
            guard design.estate.storage.engine == .ceph else {
                return lacking.map { Action(volume: volume, receiver: $0, host: $0) }
            }
            return lacking == hosts ? [Action(volume: volume, receiver: first)] : []
        }
        return Decision(actions)
    }

    package func perform(_ action: Action, _ state: [String: [String]], _ work: StepContext) async throws {
        guard let host = design.estate.host(named: action.receiver), let seed = action.volume.seed,
            let send = design.send
        else { return }
        let place = [VolumeConfig.root, design.estate.storage.engine.rawValue, action.volume.name]
        let what = "filling \(action.volume.name) from \(seed) failed"
        let next = "fix the reported error, then run the same command again"
        let sent = try await send(seed, Self.file.script("unpack", place), host)
        guard sent.succeeded else {
            throw Failure(.refused, what, host: host.name, words: Failure.tail(sent.errors), next: next)
        }
        try await work.hosts.run(
            Self.file.call("publish", place + [action.volume.owner ?? ""], timeout: 3600).whileProgressing,
            on: host.name,
            what,
            next: next
        )
    }
}
