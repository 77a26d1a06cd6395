import EngineTypes
import Estate
package import Planning

/// Moves the files of services into Trivet's volumes before a deployment could replace their containers. See
/// docs/internals/files.md, "Taking over anonymous volumes".
package struct VolumeTakeover: ClusterStep {
    package enum Timing: Sendable {
        /// Before the hosts change, because a restart of Docker or a drain replaces tasks too.
        case first
        /// Finishes interrupted takeovers, after the apply has repaired their hosts.
        case resumption
        /// Does the rest, such as renaming volumes.
        case beforeDeployment
    }

    package struct State: Sendable {
        var manager: String?
        var services: [Docker.Service] = []
        var nodes: [Docker.Node] = []
        /// The running containers of stacks, by host.
        var containers: [String: [Docker.Container]] = [:]
        /// The names of Trivet's volumes, by host.
        var volumes: [String: [String]] = [:]
        /// The images of the hosts that have anonymous volumes.
        var images: [Docker.Image] = []
        /// The IDs of the actions that the plan has already.
        var planned: Set<String> = []
    }

    private static let file = ShellFile(PackageResources.takeover_sh)
    private static let retry = "fix the reported error, then run the same command again"
    private let design: Design
    package let timing: Timing

    package var subject: String { "the move of the services' files into volumes" }
    package var hint: String { "see `trivet status`, then run the same command again" }
    package var isPrerequisite: Bool { timing != .resumption }
    /// The deployment of a stack with an unfinished takeover refuses itself, so the other stacks need not wait.
    package var isNeededBySystem: Bool { isPrerequisite }

    /// Returns nil if the estate has no stacks.
    package init?(_ design: Design, _ timing: Timing) {
        guard !design.stacks.isEmpty else { return nil }
        self.design = design
        self.timing = timing
    }

    /// Leaves out what a host does not tell. The deployment of a stack checks again that no files are left behind.
    package func observe(_ hosts: any HostAccess) async -> State {
        guard let manager = SwarmState.manager(among: hosts, seen: await SwarmState.read(hosts))
        else { return State() }
        async let containers: [String: [Docker.Container]] = Self.containers(on: hosts)
        async let volumes: [String: [String]] = VolumeSeeding.volumes(on: hosts)
        let docker = hosts.docker(on: manager)
        guard let services = try? await docker.services(), let nodes = try? await docker.nodes() else { return State() }
        var state = State(manager: manager, services: services, nodes: nodes)
        state.containers = await containers
        state.volumes = await volumes
        for (host, running) in state.containers where running.contains(where: { !$0.anonymousVolumes.isEmpty }) {
            let images: [Docker.Image]? = try? await hosts.docker(on: host).get("/images/json", query: [])
            if let images { state.images += images } else { state.containers[host] = nil }
        }
        return state
    }

    package func expecting(_ steps: [Plan.Step], in state: State) -> State {
        var state = state
        state.planned = Set(steps.map(\.resource.name))
        return state
    }

    private static func containers(on hosts: any HostAccess) async -> [String: [Docker.Container]] {
        let listed = await hosts.each { (host: String) async throws -> [Docker.Container] in
            let docker = hosts.docker(on: host)
            return try await docker.get("/containers/json", query: docker.filters(["label": [Labels.stack]]))
        }
        return listed.byHost
    }

    package func decide(_ state: State) -> Decision<Takeover> {
        TakeoverPlanner.decide(state, in: design, timing: timing)
    }

    package func perform(_ action: Takeover, _ state: State, _ work: StepContext) async throws {
        guard let manager = state.manager else { return }
        let (hosts, service) = (work.hosts, action.service)
        let copies = action.moves.filter { $0.image != nil }
        if !action.hasBegun {
            for command in action.pin {
                try await hosts.run(command, on: manager, "tying \(service) to its host failed", next: Self.retry)
            }
            guard !action.moves.isEmpty else { return }
            let what = "the files of \(service) cannot be moved into a volume, so it was not stopped"
            for move in copies {
                let keep = call("keep", [move.from, move.image ?? ""], for: service).whileProgressing
                try await hosts.run(keep, on: move.host, what, next: Self.retry)
            }
            try await hosts.run(action.stop, on: manager, "stopping \(service) failed", next: Self.retry)
        }
        let what = "\(service) stays stopped, because its files have not been moved into a volume yet"
        for move in action.moves {
            let transfer = call(move.image == nil ? "rename" : "copy", [move.from, move.to], for: service)
            try await hosts.run(call("await_stop", [], for: service), on: move.host, what, next: Self.retry)
            let result = try await hosts.run(transfer.whileProgressing, on: move.host, what, next: Self.retry)
            if result.lines.contains("removed") {
                await work.report(
                    "the anonymous volume on \(move.host) was removed, so \(move.to) gets none of its files"
                )
            }
        }
        try await hosts.run(action.start, on: manager, "starting \(service) failed", next: Self.retry)
        try await awaitStart(of: action, hosts.docker(on: manager), work)
        for move in copies { _ = try? await hosts.run(call("discard", [move.from], for: service), on: move.host) }
    }

    private func awaitStart(of action: Takeover, _ docker: RemoteDocker, _ work: StepContext) async throws {
        let timeout: Int = design.stacks.first { $0.name == action.stack }?.timeout ?? 300
        try await work.time.poll(
            within: .seconds(timeout),
            every: .milliseconds(500),
            telling: { await work.report("waiting for \($0)") }
        ) { () -> PollResult<Void> in
            let services: [Docker.Service] = (try? await docker.services()) ?? []
            let running: Int = services.first { $0.spec.name == action.service }?.tasks?.running ?? 0
            if running >= action.running || work.isStopping() { return .done(()) }
            return .waiting("\(action.service) to start")
        } late: { _ in
            throw Failure(
                .timeout,
                "the files of \(action.service) are in its volumes, but it has not started yet",
                next: "read `trivet logs \(action.service)`, then run the same command again"
            )
        }
    }

    private func call(_ function: String, _ arguments: [String], for service: String) -> Command {
        let engine: String = design.estate.storage.engine.rawValue
        return Self.file.call(
            function,
            arguments,
            values: ["ROOT": VolumeConfig.root, "ENGINE": engine, "SERVICE": service, "LABEL": Labels.takeover],
            timeout: 1800
        )
    }
}
