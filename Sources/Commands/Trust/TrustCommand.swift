import ArgumentParser
import Operations

/// `trivet trust`
struct TrustCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "trust",
        abstract: "Pin the SSH host keys of your servers in known_hosts beside the estate.",
        discussion: """
            It connects as ssh does, with the aliases, ports and jump hosts of your SSH configuration.
            Compare the fingerprints with what the machine itself says: ssh-keygen -l -f /etc/ssh/ssh_host_ed25519_key.pub

            EXAMPLES
              trivet trust                       every host that is not pinned yet
              trivet trust kestrel --replace     after kestrel was reinstalled
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(
        help: "Hosts, or `backup` for the server that keeps them; all when none is named.",
        completion: .estate(.hosts)
    ) var hosts: [String] =
        []
    @Flag(help: "Take the new key where another is pinned.") var replace = false
    @Flag(name: [.customShort("y"), .long], help: "Do not ask.") var yes = false

    func run() async throws {
        try await HostKeyPinning(estate.context(assumeYes: yes)).pin(hosts, replace: replace)
    }
}
