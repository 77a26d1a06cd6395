import ArgumentParser
import Operations

/// `trivet host replace`
struct HostReplaceCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "replace",
        abstract: "Put a new machine in the place of a dead one, under the same name.",
        discussion: """
            The new machine is a plain Debian with empty disks; another address or other disks of it stand in the estate
            file. The command shows its SSH fingerprints and asks, says what of the dead machine will be removed, shows
            the plan, asks for the host's name, and applies the plan. It refuses while the old machine is alive, without a
            quorum, and while Ceph needs the old disks. It may be interrupted at any moment: running it again goes on.

            EXAMPLES
              trivet host replace merlin
              trivet host replace merlin --new
              trivet host replace merlin --yes --fingerprint SHA256:2Ff3…
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The host's name in the estate file.", completion: .estate(.hosts)) var name: String
    @Flag(name: [.customShort("y"), .long], help: "Do not ask; the new machine is then known by its --fingerprint.")
    var yes = false
    @Option(
        help: ArgumentHelp(
            "Of an SSH host key of the new machine, as its console or its hoster tells it.",
            valueName: "SHA256:…"
        )
    )
    var fingerprint: String?
    @Flag(help: "Order the new machine at the estate's cloud, with the addresses of the dead one.") var new = false
    @Option(help: ArgumentHelp("Timeout until the stack is healthy.", valueName: "seconds")) var timeout = 300

    func run() async throws {
        try await HostSuccession(
            estate.context(assumeYes: yes),
            name: name,
            isOrdered: new,
            fingerprint: fingerprint,
            timeout: timeout
        ).run()
    }
}
