import ArgumentParser
import Estate
import Hosts
import Operations
import Planning
import Systems

/// `trivet host install`
struct HostInstallCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "install",
        abstract: "Install Debian on a machine that runs a rescue system.",
        discussion: """
            Debian gets the first disk that is not among the host's `disks`; all on it is lost, and no other disk is touched. The command
            shows the disks, asks for the host's name, installs, reboots, and waits for the new system.

            EXAMPLES
              trivet host install merlin --vlan 4000
              trivet host install merlin --disk /dev/sdb --yes --fingerprint SHA256:2Ff3…
            """
    )

    @OptionGroup var choice: HostChoice
    @Option(help: ArgumentHelp("The VLAN of the private network, on the card of the public one.", valueName: "id"))
    var vlan: Int?
    @Option(help: ArgumentHelp("The VLAN's longest packet.", valueName: "bytes")) var mtu = 1400
    @Option(help: ArgumentHelp("The disk for Debian.", valueName: "device")) var disk: String?
    @Option(help: ArgumentHelp("13 or 12.", valueName: "version")) var debian = 13
    @Option(
        help: ArgumentHelp("Of an SSH host key of the rescue system, as its hoster tells it.", valueName: "SHA256:…")
    ) var fingerprint: String?
    @Flag(name: [.customShort("y"), .long], help: "Do not ask.") var yes = false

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
