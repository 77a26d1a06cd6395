package import EngineTypes
import Estate
package import Planning

/// What people ask of one service between two applies. Pure: what Swarm says goes in, Docker's commands come out.
package enum ServiceChange: Sendable, Equatable {
    case restart
    /// No task runs until somebody resumes it, whatever is applied meanwhile.
    case pause
    /// A pause that Trivet ends by itself, after it has exchanged the service's data.
    case hold(PendingSwap)
    /// Ends the hold of one swap. The service starts unless another swap or the operator keeps it paused.
    case release(PendingSwap)
    /// Ends the pause and every hold.
    case resume
    case scale(Int)
    case move(to: String)

    /// A service as Swarm has it.
    package struct Service: Sendable, Equatable {
        package var name: String
        /// Nil where each host runs one task.
        package var replicas: Int?
        /// The replicas that it has again when it is resumed.
        package var paused: Int?
        package var hold: DataHold?

        package init(name: String, replicas: Int?, paused: Int? = nil) {
            self.name = name
            self.replicas = replicas
            self.paused = paused
        }

        package init(_ service: Docker.Service) {
            name = service.spec.name
            replicas = service.spec.mode?.replicated.map { $0.replicas ?? 1 }
            hold = DataHold(service)
            paused = service.spec.labels?[Labels.paused].flatMap { Int($0) }
        }
    }

    /// What begins it; nil where it is so already. It waits for no task: a ``RollOut`` follows them.
    package func command(for service: Service) throws -> Command? {
        func update(_ arguments: [String]) -> Command? {
            arguments.isEmpty
                ? nil : Command("docker", ["service", "update", "--quiet", "--detach"] + arguments + [service.name])
        }
        func replicas() throws -> Int {
            guard let replicas = service.replicas else {
                throw refusal("\(service.name) runs once on each host", "change `deploy.mode` in its Compose file")
            }
            return replicas
        }
        func pausing() throws -> [String] {
            let replicas = try replicas()
            return service.paused == nil ? ["--label-add", "\(Labels.paused)=\(replicas)", "--replicas", "0"] : []
        }
        switch self {
        case .resume, .release:
            let resuming = service.paused.map { ["--replicas", "\($0)", "--label-rm", Labels.paused] } ?? []
            return update(try (starts(service) ? resuming : []) + holdOptions(for: service))
        case .pause, .hold: return update(try pausing() + holdOptions(for: service))
        case _ where service.paused != nil:
            guard let swap = service.hold?.next else {
                throw refusal("\(service.name) is paused", "trivet service resume \(service.name)")
            }
            throw refusal("\(service.name) is stopped until \(swap.title) has finished", swap.command)
        case .restart: return update(["--force"])
        case .scale(let wanted): return try replicas() == wanted ? nil : update(["--replicas", "\(wanted)"])
        case .move(let host):
            _ = try replicas()
            return Self.move(service.name, to: host)
        }
    }

    /// Whether the change ends the service's pause.
    package func starts(_ service: Service) -> Bool {
        guard case .release = self else { return self == .resume }
        return service.hold?.staysPaused == false && remainingHold(of: service) == nil
    }

    /// The hold that the service has after the change.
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

    private func holdOptions(for service: Service) throws -> [String] {
        let hold = remainingHold(of: service)
        guard hold != service.hold else { return [] }
        guard let hold else { return ["--label-rm", Labels.held, "--label-rm", Labels.swaps] }
        return try hold.labels().sorted { $0.key < $1.key }.flatMap { ["--label-add", "\($0.key)=\($0.value)"] }
    }

    /// What ends it, however it went; nil where nothing is left to do.
    package func end(for service: Service) -> Command? {
        guard case .move(let host) = self else { return nil }
        return Command("sh", ["-c", Self.release, "trivet-service", service.name, host])
    }

    /// Tasks stay where they may stay: without the constraint the service may go elsewhere again when the host fails. Another
    /// deployment may have taken it away already, and an update for nothing would be what that is rolled back to.
    private static let release = """
        case $(docker service inspect --format '{{.Spec.TaskTemplate.Placement}}' -- "$1") in
        *"node.hostname==$2"*) docker service update --quiet --detach --constraint-rm "node.hostname==$2" "$1" ;;
        esac
        """

    /// Why no host can take what is to move there.
    ///
    /// - Parameter nodes: the Swarm's.
    package func refusal(among nodes: [SwarmNode]) -> Failure? {
        guard case .move(let host) = self else { return nil }
        // A host that was replaced is there twice.
        let lives = nodes.filter { $0.name == host }
        if lives.contains(where: { $0.ready && !$0.isDrained }) { return nil }
        if lives.contains(where: \.isDrained) {
            return refusal("\(host) is drained and takes no services", "trivet host resume \(host)")
        }
        return lives.isEmpty
            ? refusal("\(host) is not part of the Swarm yet", "trivet apply")
            : refusal("the Swarm does not reach \(host)", "`trivet status` tells what is wrong there")
    }

    /// The constraint must not be left behind, whatever happens to who asked: it goes when the session does that began this.
    private static func move(_ service: String, to host: String) -> Command {
        let script = """
            case $(docker service inspect --format '{{.Spec.TaskTemplate.Placement}}' -- "$1") in
            *node.hostname*) echo 'its Compose file says on which host it runs' >&2; exit 1 ;;
            esac
            trap '' HUP INT TERM
            setsid sh -c 'tail --pid="$3" -s 0.2 -f /dev/null; '"$3" trivet-service "$1" "$2" "$PPID" < /dev/null > /dev/null 2>&1 &
            docker service update --quiet --detach --constraint-add "node.hostname==$2" "$1"
            """
        return Command("sh", ["-c", script, "trivet-service", service, host, release])
    }

    private func refusal(_ what: String, _ next: String) -> Failure { Failure(.refused, what, next: next) }

    /// What is true afterwards, for people and the journal.
    package func outcome(_ service: Service) -> String {
        let name = service.name
        return switch self {
        case .restart: "\(name) was restarted"
        case .pause, .hold: "\(name) is paused: nothing of it runs until `trivet service resume \(name)`"
        case .release where starts(service): "\(name) runs again"
        case .release:
            remainingHold(of: service)?.next.map { "\(name) stays stopped until `\($0.command)` has finished" }
                ?? "\(name) stays paused until `trivet service resume \(name)`"
        case .resume: service.paused == nil ? "\(name) was not paused" : "\(name) runs again"
        case .scale(let count):
            "\(name) has \(count) tasks, until the next apply: `deploy.replicas` in its Compose file keeps them"
        case .move(let host): "\(name) runs on \(host), and goes elsewhere when that fails"
        }
    }
}
