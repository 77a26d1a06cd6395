package import EngineTypes
import Estate
package import Planning
package import Systems

/// Moves what a host runs to other hosts, and follows it there. Pure: what Swarm says goes in, the next step comes out. It
/// looks at what is, so a drain that was interrupted is gone on with by asking again.
package struct HostDrain: Sendable {
    package enum Step: Sendable, Equatable {
        /// Tell Swarm to move everything away.
        case drain
        /// What is still missing, for the progress line.
        case wait(String)
        case done
    }

    package struct Seen: Sendable, Equatable, Codable {
        package var isDrained: Bool
        /// Tasks that have not ended there.
        package var running: [String]
        /// Services with tasks there, now or before, that run fewer than they should, such as `site_web 1 of 2`.
        package var short: [String]

        package init(isDrained: Bool, running: [String] = [], short: [String] = []) {
            self.isDrained = isDrained
            self.running = running
            self.short = short
        }
    }

    /// Why tasks of services cannot be placed or do not come up.
    package static func complaints(in swarm: SwarmListing) -> [String] {
        swarm.tasks.filter { $0.desired == .running && !$0.error.isEmpty }.map { "\($0.name): \($0.error)" }.sorted()
    }

    package static func setting(_ availability: String, of node: String) -> Command {
        Command("docker", ["node", "update", "--availability", availability, node], timeout: 30)
    }

    package static func next(_ seen: Seen) -> Step {
        guard seen.isDrained else { return .drain }
        if !seen.running.isEmpty { return .wait("\(seen.running.joined(separator: ", ")) to end there") }
        return seen.short.isEmpty ? .done : .wait("\(seen.short.joined(separator: ", ")) to run elsewhere")
    }

    package static func read(_ node: Docker.Node, in swarm: SwarmListing) -> Seen {
        let own = swarm.tasks.filter { $0.node?.id == node.id }
        let touched = Set(own.map(\.service))
        // A global service has a task less while a host is drained.
        let short = swarm.services.filter { touched.contains($0.spec.name) }.compactMap { service -> String? in
            guard service.spec.labels?[Labels.run] == nil else { return nil }
            let running = (service.tasks?.running ?? 0) + swarm.tasks(of: service).count(where: \.hasFinished)
            guard let wanted = service.spec.mode?.replicated?.replicas, running < wanted else { return nil }
            return "\(service.spec.name) \(running) of \(wanted)"
        }
        return Seen(
            isDrained: node.isDrained,
            running: Set(own.filter { !$0.hasEnded }.map(\.name)).sorted(),
            short: short
        )
    }
}
