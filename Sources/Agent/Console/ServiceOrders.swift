import AgentAPI
import Engines
import FoundationEssentials
import Hosts
import Planning
import Platform
import Systems

/// What people ask of services on the console: the command that they would type, on the host that leads the Swarm, so that two cannot
/// change one service at once.
struct ServiceOrders: Sendable {
    private static let estate = "/run/trivet/console.yaml"

    let settings: AgentSettings
    let peers: Peers
    let table: TableKeeper

    /// - Parameter person: for the journal.
    func perform(_ order: ConsoleOrder, as person: String) async throws -> ConsoleOutcome {
        guard await table.isLeader(settings.address) else { return try await passOn(order) }
        // To the command this host is all there is: it needs one manager, and has no way to the others.
        let text =
            "estate: \(settings.estate)\nhosts: { \(settings.host): { ssh: local, address: \(settings.address) } }\n"
        try HostFile.write(Self.estate, Array(text.utf8))
        // Outside of the agent's unit: what has begun is finished when the agent restarts.
        let result = try await Shell.run(
            Command(
                "systemd-run",
                ["--quiet", "--collect", "--pipe", "--wait", "--setenv=USER=\(person)", "--", HostPaths.binary]
                    + order.words.prefix(2) + ["--estate", Self.estate] + order.words.dropFirst(2),
                timeout: 400
            )
        )
        return ConsoleOutcome(
            status: result.status,
            lines: result.lines + result.errors.split(separator: "\n").map(String.init)
        )
    }

    /// Once: what nobody answered may have been done all the same.
    private func passOn(_ order: ConsoleOrder) async throws -> ConsoleOutcome {
        let hosts = await peers.ask(StatusAPI.host)
        guard !order.isPassedOn, let leader = hosts.first(where: { $0.value?.swarm?.leader == true })
        else {
            return ConsoleOutcome(status: 1, lines: ["no host leads the Swarm now; `trivet status` tells more"])
        }
        var order = order
        order.isPassedOn = true

        do {
            let answer = try await peers.send(ConsoleAPI.order, order, to: leader.peer, within: .seconds(420))
            guard answer.status == 200 else { return ConsoleOutcome(status: 1, lines: [answer.text]) }
            return try JSONDecoder().decode(ConsoleOutcome.self, from: Data(answer.body))
        } catch {
            let words = "\(leader.peer.name) did not say how it ended; the events will tell"
            return ConsoleOutcome(status: 1, lines: [words])
        }
    }
}
