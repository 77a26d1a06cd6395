import ArgumentParser
import Estate
import Hosts
import Operations
import Planning
import Systems

struct HostInstallCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "install",
        abstract: "Install Debian on a machine that runs a rescue system.",
        discussion: """
            By default Debian is installed on the first disk that is not listed in the host's `disks`. All data on that
            disk is erased, and no other disk is touched.

            The command shows the disks, and asks you to type the host's name. It then installs Debian, reboots the
            machine and waits for the new system.

            EXAMPLES
              trivet host install merlin --vlan 4000
              trivet host install merlin --disk /dev/sdb --yes --fingerprint SHA256:2Ff3…
            """
    )

    @OptionGroup var choice: HostArguments
    @Option(
        help: ArgumentHelp("Use this VLAN on the public network interface as the private network.", valueName: "id")
    )
    var vlan: Int?
    @Option(help: ArgumentHelp("Set the VLAN's MTU.", valueName: "bytes")) var mtu = 1400
    @Option(help: ArgumentHelp("Install Debian on this disk.", valueName: "device")) var disk: String?
    @Option(help: ArgumentHelp("Choose the Debian version: 13 or 12.", valueName: "version")) var debian = 13
    @Option(
        help: ArgumentHelp(
            "Expect this SSH host key fingerprint from the rescue system. Your provider shows it.",
            valueName: "SHA256:…"
        )
    ) var fingerprint: String?
    @Flag(name: [.customShort("y"), .long], help: "Skip the confirmation prompt.") var yes = false

    func validate() throws {
        guard (1...4094).contains(vlan ?? 1), (1280...9000).contains(mtu), [12, 13].contains(debian) else {
            throw ValidationError("--vlan takes 1 to 4094, --mtu 1280 to 9000, --debian 12 or 13")
        }
    }

    func run() async throws {
        try await HostInstaller(
            choice.estate.context(assumeYes: yes),
            name: choice.name,
            disk: disk,
            debian: debian,
            vlan: vlan,
            mtu: mtu,
            fingerprint: fingerprint
        ).run()
    }
}
