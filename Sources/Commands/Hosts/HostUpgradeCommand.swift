import ArgumentParser
import Operations
import Planning
import Platform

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
        try await HostRound(estate.context(assumeYes: yes), upgrades: true, force: force, timeout: .seconds(timeout))
            .upgrade(names, describe: Self.table)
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
