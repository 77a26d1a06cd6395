import ArgumentParser
import Operations
import Planning
import Platform

struct HostUpgradeCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "upgrade",
        abstract: "Upgrade Debian packages on one host at a time, including Docker, Ceph and MariaDB.",
        discussion: """
            The command lists the pending updates and asks for confirmation. For each host it downloads the packages,
            drains the host and installs them. It reboots the host if outdated code is still running, and waits until
            the services respond. A single server is drained only for a reboot, or for a new Docker or MariaDB.

            The next host starts only when the estate is as healthy as before. The database writer and the Swarm leader
            go last. An upgrade is refused for the same reasons as `trivet host drain`. If you interrupt the command,
            run it again from any machine to continue.

            The upgrade includes the packages that Trivet holds: Docker, Caddy, the registry, Ceph, MariaDB and
            cloudflared. Packages that you hold with `apt-mark hold` are not upgraded.

            EXAMPLES
              trivet host upgrade --all
              trivet host upgrade merlin --yes
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The hosts' names in the estate file.", completion: .estate(.hosts)) var names: [String] = []
    @Flag(help: "Upgrade all hosts, one at a time.") var all = false
    @Flag(name: [.customShort("y"), .long], help: "Skip the confirmation prompt.") var yes = false
    @Flag(help: "Upgrade even if that may cause an outage.") var force = false
    @Option(help: ArgumentHelp("Wait at most this long for each step.", valueName: "seconds")) var timeout =
        600

    func validate() throws {
        if all != names.isEmpty { throw ValidationError("either name the hosts, or use --all") }
    }

    func run() async throws {
        try await RollingMaintenance(
            estate.context(assumeYes: yes),
            upgrades: true,
            force: force,
            timeout: .seconds(timeout)
        )
        .upgrade(names, describe: Self.table)
    }

    /// Formats the pending updates, with a row for each new package version and the hosts that need it.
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
            .map {
                "\($0) will reboot, because outdated code is still running: \(waiting[$0]?.outdated.joined(separator: ", ") ?? "")"
            }
        let table = rows.isEmpty ? [] : [Listing.table([["PACKAGE", "INSTALLED", "NEW", "", "HOSTS"]] + rows)]
        return (table + reboots).joined(separator: "\n")
    }
}
