import ArgumentParser
import Operations
import Estate
import Hosts
import Planning
import Platform
import Systems

/// `trivet host upgrade`
struct HostUpgradeCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "upgrade",
        abstract: "Install Debian's newest packages on hosts, one after the other, engines included.",
        discussion: """
            Shows what waits and asks. Then host by host: downloads its packages, drains it, upgrades it, reboots it if something
            still runs what was replaced, and waits until the services respond. A single server is drained only for a reboot and
            for a new Docker or MariaDB. The next host goes only when the estate is as well as before; the Swarm's leader and the
            database's writer go last. It may be interrupted at any moment: running it again goes on. Packages that you put on
            hold yourself stay as they are.

            EXAMPLES
              trivet host upgrade --all
              trivet host upgrade merlin --yes
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The hosts' names in the estate file.", completion: .estate(.hosts)) var names: [String] = []
    @Flag(help: "All hosts, one after the other.") var all = false
    @Flag(name: [.customShort("y"), .long], help: "Do not ask.") var yes = false
    @Flag(help: "Upgrade even when the estate cannot do without a host now.") var force = false
    @Option(help: ArgumentHelp("Timeout for each step of an upgrade.", valueName: "seconds")) var timeout =
        600

    func validate() throws {
        if all != names.isEmpty { throw ValidationError("name the hosts, or say --all") }
    }

    func run() async throws {
        let workspace = try estate.workspace()
        let hosts = try workspace.estate().hosts
        let chosen = try all ? hosts : names.map { try HostChange(workspace: workspace, name: $0).host }
        let status = try? await EstateView(workspace: workspace).status()
        let begun = Quorum(hosts: status?.hosts ?? []).rebooting
        let waiting = try await Self.look(chosen, begun: begun, workspace)
        let behind = chosen.map(\.name).filter { begun.contains($0) || waiting[$0]?.isComplete == false }
        guard !behind.isEmpty else { return Terminal.say("Nothing waits: the newest packages are installed and run.") }
        Terminal.say(Self.table(behind, waiting))
        HostRound.warn(of: hosts)
        try Terminal.agree("Upgrade, one host after the other?", otherwise: "nothing was done", isSaid: yes)
        let round = HostRound(
            workspace: workspace,
            upgrades: true,
            force: force,
            timeout: .seconds(timeout)
        )
        try await round.run(status.map { HostReboot.order(behind, in: $0) } ?? behind, status: status)
    }

    /// What waits on each host. One that is just being rebooted need not answer.
    private static func look(_ hosts: [Host], begun: [String], _ workspace: Workspace) async throws -> [String:
        PackageUpdates]
    {
        Terminal.say("reading Debian's package lists")
        return try await Sessions.with(hosts, connector: workspace.connector) { sessions in
            let (updates, failures) = await sessions.each { host in
                let lists = try await sessions.run(PackageUpdates.refresh, on: host)
                guard lists.succeeded else {
                    throw Failure(.refused, "reading Debian's package lists failed", words: Failure.tail(lists.errors))
                }
                return PackageUpdates(try await sessions.run(PackageUpdates.look, on: host))
            }
            let left = (sessions.failures + failures).filter { !begun.contains($0.host ?? "") }
            guard left.isEmpty else { throw Failures(all: left) }
            return updates
        }
    }

    /// A row for each new version, with the hosts that lack it.
    static func table(_ hosts: [String], _ waiting: [String: PackageUpdates]) -> String {
        var places: [PackageUpdates.Package: [String]] = [:]
        for host in hosts { for package in waiting[host]?.packages ?? [] { places[package, default: []].append(host) } }
        let rows = places.sorted { ($0.key.name, $0.key.candidate) < ($1.key.name, $1.key.candidate) }.map {
            package,
            hosts in
            [
                package.name, package.installed ?? "-", package.candidate, package.isSecurity ? "security" : "",
                hosts.joined(separator: ", "),
            ]
        }
        let reboots = hosts.filter { waiting[$0]?.needsReboot == true }
            .map { "\($0) reboots: \(waiting[$0]?.outdated.joined(separator: ", ") ?? "") still run what was replaced" }
        let table = rows.isEmpty ? [] : [Listing.table([["PACKAGE", "INSTALLED", "NEW", "", "HOSTS"]] + rows)]
        return (table + reboots).joined(separator: "\n")
    }
}
