import ArgumentParser
import Operations

/// `trivet host reboot`
struct HostRebootCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "reboot",
        abstract: "Reboot hosts, one after the other, with their services elsewhere meanwhile.",
        discussion: """
            Drains a host, tells Ceph that its disks come back, reboots it, waits until it, its disks and its part in the
            cluster are back, and lets it run services again. The first host that does not come back well is the last. It
            refuses, and says why, when the estate cannot do without a host now. It may be interrupted at any moment:
            running it again goes on; `trivet host resume` gives it up.

            EXAMPLES
              trivet host reboot merlin
              trivet host reboot --all
              trivet host reboot merlin --force
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The hosts' names in the estate file.", completion: .estate(.hosts)) var names: [String] = []
    @Flag(help: "All hosts, one after the other.") var all = false
    @Flag(help: "Reboot even when the estate cannot do without a host now.") var force = false
    @Option(help: ArgumentHelp("Timeout for each step of a reboot.", valueName: "seconds")) var timeout =
        600

    func validate() throws {
        if all != names.isEmpty { throw ValidationError("name the hosts, or say --all") }
    }

    func run() async throws {
        try await HostRound(estate.context(), force: force, timeout: .seconds(timeout)).reboot(names)
    }
}
