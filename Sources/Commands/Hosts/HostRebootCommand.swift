import ArgumentParser
import Operations

struct HostRebootCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "reboot",
        abstract: "Drain and reboot hosts, one at a time.",
        discussion: """
            Trivet drains a host, sets Ceph's `noout` flag for that host only, and reboots it. It continues with the
            next host once the disks, the Ceph monitor, the Swarm node and all replicas are back. If a host does not
            come back healthy, the remaining hosts are not rebooted. The command ends when the services that ran before
            respond again.

            A reboot is refused for the same reasons as `trivet host drain`. If you interrupt the command, run it again
            from any machine to continue, or cancel the reboot with `trivet host resume`.

            EXAMPLES
              trivet host reboot merlin
              trivet host reboot --all
              trivet host reboot merlin --force
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The hosts' names in the estate file.", completion: .estate(.hosts)) var names: [String] = []
    @Flag(help: "Reboot all hosts, one at a time.") var all = false
    @Flag(help: "Reboot even if that may cause an outage.") var force = false
    @Option(help: ArgumentHelp("Wait at most this long for each step.", valueName: "seconds")) var timeout =
        600

    func validate() throws {
        if all != names.isEmpty { throw ValidationError("either name the hosts, or use --all") }
    }

    func run() async throws {
        try await RollingMaintenance(estate.context(), force: force, timeout: .seconds(timeout)).reboot(names)
    }
}
