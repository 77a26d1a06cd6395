import Estate
import Planning
package import Platform
import Workspace

/// Selects the hosts to reboot or upgrade, and asks for confirmation.
extension RollingMaintenance {
    /// Reboots the hosts one at a time.
    ///
    /// - Parameter names: the hosts to reboot. An empty list means all hosts.
    package func reboot(_ names: [String]) async throws {
        let estate = try workspace.estate()
        let chosen = names.isEmpty ? estate.hosts.map(\.name) : try names.map { try estate.chosen($0).name }
        warn(of: estate.hosts)
        let isAlone = estate.hosts.count == 1
        // Prompt only in a single-host estate, and never in scripts.
        try dialogue.agree(
            "Reboot it?",
            otherwise: "nothing was done",
            unless: force || !isAlone || !dialogue.isInteractive
        )
        let status = try? await agents.status()

        try await run(status.map { HostReboot.order(chosen, in: $0) } ?? chosen, status: status)
    }

    /// Shows the pending package updates, and upgrades the hosts one at a time after a confirmation.
    ///
    /// - Parameters:
    ///   - names: the hosts to upgrade. An empty list means all hosts.
    ///   - describe: formats the hosts' pending updates.
    package func upgrade(_ names: [String], describe: ([String], [String: PackageUpdates]) -> String) async throws {
        let hosts = try workspace.estate().hosts
        let chosen = try names.isEmpty ? hosts : names.map { try workspace.estate().chosen($0) }
        let status = try? await agents.status()
        let begun = Quorum(hosts: status?.hosts ?? []).rebooting
        let waiting = try await look(chosen, begun: begun)
        let behind = chosen.map(\.name).filter { begun.contains($0) || waiting[$0]?.isComplete == false }
        guard !behind.isEmpty else { return say("All packages are up to date, and no reboot is needed.") }
        say(describe(behind, waiting))
        warn(of: hosts)
        try dialogue.agree("Upgrade the hosts one at a time?", otherwise: "nothing was done")

        try await run(status.map { HostReboot.order(behind, in: $0) } ?? behind, status: status)
    }

    /// Returns each host's pending updates. Hosts in `begun` are being rebooted, so their errors are ignored.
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
