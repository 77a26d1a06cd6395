import ArgumentParser
import Operations

struct TrustCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "trust",
        abstract: "Pin your servers' SSH host keys in the estate's known_hosts file.",
        discussion: """
            Trivet connects as ssh does, with the aliases, ports and jump hosts of your SSH configuration. To verify a
            fingerprint, run `ssh-keygen -l -f /etc/ssh/ssh_host_ed25519_key.pub` on the server itself.

            EXAMPLES
              trivet trust                       pin all hosts that are not pinned yet
              trivet trust kestrel --replace     pin the new key of a reinstalled host
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(
        help: "Host names, or `backup` for the backup server. Defaults to all.",
        completion: .estate(.hosts)
    ) var hosts: [String] =
        []
    @Flag(help: "Replace a pinned key that has changed.") var replace = false
    @Flag(name: [.customShort("y"), .long], help: "Skip the confirmation prompt.") var yes = false

    func run() async throws {
        try await HostKeyPinning(estate.context(assumeYes: yes)).pin(hosts, replace: replace)
    }
}
