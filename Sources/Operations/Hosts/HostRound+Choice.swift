import Estate
import Planning
package import Platform
import Workspace

/// Chooses the hosts of a round, and asks.
extension HostRound {
    /// - Parameter names: all hosts when it is empty.
    package func reboot(_ names: [String]) async throws {
        let estate = try workspace.estate()
        let chosen = names.isEmpty ? estate.hosts.map(\.name) : try names.map { try estate.chosen($0).name }
        warn(of: estate.hosts)
        let isAlone = estate.hosts.count == 1
        // Scripts reboot it without being asked.
        try dialogue.agree(
            "Reboot it?",
            otherwise: "nothing was done",
            unless: force || !isAlone || !dialogue.isInteractive
        )
        let status = try? await agents.status()

        try await run(status.map { HostReboot.order(chosen, in: $0) } ?? chosen, status: status)
    }

    /// - Parameters:
    ///   - names: all hosts when it is empty.
    ///   - describe: formats the packages that wait on the hosts.
    package func upgrade(_ names: [String], describe: ([String], [String: PackageUpdates]) -> String) async throws {
        let hosts = try workspace.estate().hosts
        let chosen = try names.isEmpty ? hosts : names.map { try workspace.estate().chosen($0) }
        let status = try? await agents.status()
        let begun = Quorum(hosts: status?.hosts ?? []).rebooting
        let waiting = try await look(chosen, begun: begun)
        let behind = chosen.map(\.name).filter { begun.contains($0) || waiting[$0]?.isComplete == false }
        guard !behind.isEmpty else { return say("Nothing waits: the newest packages are installed and run.") }
        say(describe(behind, waiting))
        warn(of: hosts)
        try dialogue.agree("Upgrade, one host after the other?", otherwise: "nothing was done")

        try await run(status.map { HostReboot.order(behind, in: $0) } ?? behind, status: status)
    }

    /// What waits on each host. One that is just being rebooted need not answer.
    private func look(_ hosts: [Host], begun: [String]) async throws -> [String:
        PackageUpdates]
    {
        say("reading Debian's package lists")
        return try await connections.withAll(hosts) { sessions in
            let updates = await sessions.each { host in
                let lists = try await sessions.run(PackageUpdates.refresh, on: host)
                guard lists.succeeded else {
                    throw Failure(.refused, "reading Debian's package lists failed", words: Failure.tail(lists.errors))
                }
                return PackageUpdates(try await sessions.run(PackageUpdates.look, on: host))
            }
            let left = (sessions.failures + updates.failures).filter { !begun.contains($0.host ?? "") }
            guard left.isEmpty else { throw Failures(all: left) }
            return updates.byHost
        }
    }
}
