import AgentAPI
import Engines
import FoundationEssentials
import Hosts
import Planning
import Platform
import Systems

/// Runs the `trivet` command behind a service action in the console. It always runs on the Swarm leader, so that two
/// users cannot change one service at the same time.
struct ConsoleCommandRunner: Sendable {
    private static let estate = "/run/trivet/console.yaml"

    let settings: AgentSettings
    let peers: Peers
    let table: RoutingTableController

    /// Runs the `trivet` command that a console user requested, and returns its exit status and output.
    ///
    /// - Parameter person: the user name to record in the journal.
    func perform(_ request: ConsoleCommandRequest, as person: String) async throws -> ConsoleOutcome {
        guard await table.isLeader(settings.address) else { return try await forwardToLeader(request) }
        // Give the command an estate file that lists only this host, because it needs just one Swarm manager and cannot
        // log in to the other hosts.
        let text =
            "estate: \(settings.estate)\nhosts: { \(settings.host): { ssh: local, address: \(settings.address) } }\n"
        try HostFile.write(Self.estate, Array(text.utf8))
        // Run outside the agent's systemd unit, so that the command survives a restart of the agent.
        let result = try await Shell.run(
            Command(
                "systemd-run",
                ["--quiet", "--collect", "--pipe", "--wait", "--setenv=USER=\(person)", "--", HostPaths.binary]
                    + request.words.prefix(2) + ["--estate", Self.estate] + request.words.dropFirst(2),
                timeout: 400
            )
        )
        let messages: [String] = result.errors.split(separator: "\n").map(String.init)
        return ConsoleOutcome(
            status: result.status,
            lines: result.lines + messages.filter { !$0.hasPrefix(ProgressTicker.stillWorking) }
        )
    }

    /// Forwards the command to the Swarm leader. It never retries, because a request without a response may have run.
    private func forwardToLeader(_ request: ConsoleCommandRequest) async throws -> ConsoleOutcome {
        let hosts = await peers.ask(StatusAPI.host)
        guard !request.isPassedOn, let leader = hosts.first(where: { $0.value?.swarm?.leader == true })
        else {
            return ConsoleOutcome(status: 1, lines: ["the Swarm has no leader; run `trivet status` for details"])
        }
        var request = request
        request.isPassedOn = true

        do {
            let answer = try await peers.send(ConsoleAPI.runCommand, request, to: leader.peer, within: .seconds(420))
            guard answer.status == 200 else { return ConsoleOutcome(status: 1, lines: [answer.text]) }
            return try JSONDecoder().decode(ConsoleOutcome.self, from: Data(answer.body))
        } catch {
            let words =
                "\(leader.peer.name) did not report the command's result; check the events to see whether it ran"
            return ConsoleOutcome(status: 1, lines: [words])
        }
    }
}
