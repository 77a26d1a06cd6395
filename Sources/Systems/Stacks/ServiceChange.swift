package import EngineTypes
import Estate
package import Planning

/// A change to one running service outside `trivet apply`, and the Docker commands that perform it.
package enum ServiceChange: Sendable, Equatable {
    case restart
    /// Stops all tasks until the service is resumed. The pause persists across `trivet apply`.
    case pause
    /// Pauses the service while Trivet swaps its data. Trivet resumes it afterwards.
    case hold(PendingSwap)
    /// Ends the pause for one replacement of the service's data. The service stays paused if another replacement or the
    /// operator has paused it too.
    case release(PendingSwap)
    /// Resumes the service, whether the operator or a data swap paused it.
    case resume
    case scale(Int)
    case move(to: String)

    /// The current replica count and pause state of a Swarm service.
    package struct Service: Sendable, Equatable {
        package var name: String
        /// The number of replicas, or nil for a global service.
        package var replicas: Int?
        /// Whether the service has an image volume that further tasks would share.
        package var hasSingleVolume = false
        /// The number of replicas to restore on resume, or nil if the service is not paused.
        package var paused: Int?
        package var hold: DataHold?
        package var isPausedByFile = false
        /// The ``HealthRetries`` that a restart sets, if the service lacks them.
        package var missingHealthRetries: Int?

        package init(name: String, replicas: Int?, paused: Int? = nil) {
            self.name = name
            self.replicas = replicas
            self.paused = paused
        }

        package init(_ service: Docker.Service) {
            name = service.spec.name
            replicas = service.spec.mode?.replicated.map { $0.replicas ?? 1 }
            hold = DataHold(service)
            missingHealthRetries = service.missingHealthRetries
            isPausedByFile = service.spec.labels?[Labels.pausedByFile] != nil
            paused = service.spec.labels?[Labels.paused].flatMap { Int($0) }
            let sources: [String] = service.mounts.compactMap(\.source)
            hasSingleVolume = sources.contains { ImageVolume.owner(of: $0) != nil && !ImageVolume.isPerTask($0) }
        }
    }

    /// Returns the command that starts the change, or nil if nothing needs to change. The command does not wait for
    /// tasks; use ``RollOut`` for that.
    package func command(for service: Service, among nodes: [SwarmNode] = []) throws -> Command? {
        func update(_ arguments: [String]) -> Command? {
            arguments.isEmpty
                ? nil : Command("docker", ["service", "update", "--quiet", "--detach"] + arguments + [service.name])
        }
        func replicas() throws -> Int {
            guard let replicas = service.replicas else {
                throw refusal(
                    "\(service.name) is a global service, which always runs one task per host",
                    "change `deploy.mode` in its Compose file"
                )
            }
            return replicas
        }
        func pausing() throws -> [String] {
            let replicas = try replicas()
            return service.paused == nil ? ["--label-add", "\(Labels.paused)=\(replicas)", "--replicas", "0"] : []
        }
        if case .scale(let wanted) = self, wanted > 1, service.hasSingleVolume {
            throw refusal(
                "the tasks of \(service.name) would share the volumes of its image",
                "set `deploy.replicas` in its Compose file, which gives each task its own"
            )
        }
        if self == .resume, let swap = service.hold?.swaps.first(where: { $0.operation == .growth }) {
            throw refusal("\(service.name) cannot start during \(swap.title)", "run `\(swap.command)`, which starts it")
        }
        switch self {
        case .resume, .release:
            let resuming = service.paused.map { ["--replicas", "\($0)", "--label-rm", Labels.paused] } ?? []
            return update(try (starts(service) ? resuming : []) + labelOptions(for: service))
        case .pause, .hold: return update(try pausing() + labelOptions(for: service))
        case _ where service.paused != nil:
            guard let swap = service.hold?.next else {
                throw refusal("\(service.name) is paused", "trivet service resume \(service.name)")
            }
            throw refusal("\(service.name) is stopped until \(swap.title) has finished", swap.command)
        case .restart:
            let retries: [String] = service.missingHealthRetries.map { ["--health-retries", "\($0)"] } ?? []
            return update(["--force"] + retries)
        case .scale(let wanted): return try replicas() == wanted ? nil : update(["--replicas", "\(wanted)"])
        case .move(let host):
            _ = try replicas()
            return Self.move(service.name, to: try target(host, among: nodes).id)
        }
    }

    /// Whether the change ends the service's pause.
    package func starts(_ service: Service) -> Bool {
        guard case .release = self else { return self == .resume }
        return service.hold?.staysPaused == false && remainingHold(of: service) == nil
    }

    /// Returns the unfinished data replacements that keep the service paused after this change, or nil if there are
    /// none.
    package func remainingHold(of service: Service) -> DataHold? {
        var hold = service.hold ?? DataHold(swaps: [], staysPaused: service.paused != nil)
        switch self {
        case .resume: return nil
        case .pause: hold.staysPaused = true
        case .hold(let swap): hold.swaps = hold.swaps.filter { !swap.finishes($0) } + [swap]
        case .release(let swap): hold.swaps.removeAll(where: swap.finishes)
        case .restart, .scale, .move: break
        }
        return hold.swaps.isEmpty ? nil : hold
    }

    private func labelOptions(for service: Service) throws -> [String] {
        // After the operator's own pause, removing `paused` from the estate file must not resume the service.
        let overridesFile = service.isPausedByFile && (self == .pause || self == .resume)
        let removal: [String] = overridesFile ? ["--label-rm", Labels.pausedByFile] : []
        return try holdOptions(for: service) + removal
    }

    private func holdOptions(for service: Service) throws -> [String] {
        let hold = remainingHold(of: service)
        guard hold != service.hold else { return [] }
        guard let hold else { return ["--label-rm", Labels.held, "--label-rm", Labels.swaps] }
        return try hold.labels().sorted { $0.key < $1.key }.flatMap { ["--label-add", "\($0.key)=\($0.value)"] }
    }

    /// Returns the clean-up command to run after the change succeeds or fails, or nil if none is needed.
    package func end(for service: Service, among nodes: [SwarmNode]) -> Command? {
        guard case .move(let host) = self, let node = try? target(host, among: nodes) else { return nil }
        return Command("sh", ["-c", Self.release, "trivet-service", service.name, node.id])
    }

    /// A script that removes a move's placement constraint. Tasks stay in place, but can fail over again. It does
    /// nothing if another deployment has removed the constraint, because a needless update would replace that
    /// deployment's rollback target.
    private static let release = """
        case $(docker service inspect --format '{{.Spec.TaskTemplate.Placement}}' -- "$1") in
        *"node.id==$2"*) docker service update --quiet --detach --constraint-rm "node.id==$2" "$1" ;;
        esac
        """

    /// Returns the node to which a move leads.
    ///
    /// - Throws: a ``Failure`` if the host cannot accept tasks.
    private func target(_ host: String, among nodes: [SwarmNode]) throws -> SwarmNode {
        // A replaced host appears twice in the node list.
        let lives = nodes.filter { $0.name == host }
        if let node = lives.first(where: { $0.ready && !$0.isDrained }) { return node }
        if lives.contains(where: \.isDrained) {
            throw refusal("\(host) is drained and does not accept tasks", "trivet host resume \(host)")
        }
        throw lives.isEmpty
            ? refusal("\(host) is not part of the Swarm yet", "trivet apply")
            : refusal("the Swarm cannot reach \(host)", "run `trivet status` to check that host")
    }

    /// Builds a command that adds a temporary placement constraint. A background process removes it when the calling
    /// session ends, so it is never left behind.
    private static func move(_ service: String, to node: String) -> Command {
        let script = """
            case $(docker service inspect --format '{{.Spec.TaskTemplate.Placement}}' -- "$1") in
            *node.hostname* | *node.labels.\(Labels.host)*) echo 'its Compose file pins it to a host' >&2; exit 1 ;;
            *node.id*) echo 'it is pinned to a node, or another move is under way' >&2; exit 1 ;;
            esac
            trap '' HUP INT TERM
            setsid sh -c 'tail --pid="$3" -s 0.2 -f /dev/null; '"$3" trivet-service "$1" "$2" "$PPID" < /dev/null > /dev/null 2>&1 &
            docker service update --quiet --detach --constraint-add "node.id==$2" "$1"
            """
        return Command("sh", ["-c", script, "trivet-service", service, node, release])
    }

    private func refusal(_ what: String, _ next: String) -> Failure { Failure(.refused, what, next: next) }

    /// Describes the result of the change, for the operator and the journal.
    package func outcome(_ service: Service) -> String {
        let name = service.name
        return switch self {
        case .restart: "\(name) was restarted"
        case .pause, .hold: "\(name) is paused: no tasks run until `trivet service resume \(name)`"
        case .release where starts(service): "\(name) is running again"
        case .release:
            remainingHold(of: service)?.next.map { "\(name) stays stopped until `\($0.command)` has finished" }
                ?? "\(name) stays paused until `trivet service resume \(name)`"
        case .resume where service.isPausedByFile:
            "\(name) is running until the next apply; remove `paused` from its stack to keep it running"
        case .resume: service.paused == nil ? "\(name) was not paused" : "\(name) is running again"
        case .scale(let count):
            "\(name) has \(count) \(count == 1 ? "task" : "tasks") until the next apply; set `deploy.replicas` in its Compose file to keep that number"
        case .move(let host): "\(name) runs on \(host), and moves to another host if that one fails"
        }
    }
}
