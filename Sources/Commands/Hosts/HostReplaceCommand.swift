import ArgumentParser
import Operations

struct HostReplaceCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "replace",
        abstract: "Replace a dead host with a new machine of the same name.",
        discussion: """
            The new machine must run plain Debian and have empty data disks. If its address or disks differ, update the
            estate file first.

            The command asks you to confirm the new SSH fingerprints, and shows the plan and what it will remove of the
            dead host. It applies the plan after you type the host's name. If you interrupt it, run it again to
            continue.

            The replacement is refused while the old machine is alive, while the Swarm or Ceph has no quorum, and while
            Ceph needs data from the old disks.

            EXAMPLES
              trivet host replace merlin
              trivet host replace merlin --new
              trivet host replace merlin --yes --fingerprint SHA256:2Ff3…
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The host's name in the estate file.", completion: .estate(.hosts)) var name: String
    @Flag(
        name: [.customShort("y"), .long],
        help: "Skip the confirmation prompts. Identify the new machine with --fingerprint instead."
    )
    var yes = false
    @Option(
        help: ArgumentHelp(
            "Expect this SSH host key fingerprint from the new machine. Its console or your provider shows it.",
            valueName: "SHA256:…"
        )
    )
    var fingerprint: String?
    @Flag(help: "Provision the new machine at the estate's cloud provider, with the dead host's addresses.") var new =
        false
    @Option(help: ArgumentHelp("Wait at most this long for a stack to become healthy.", valueName: "seconds"))
    var timeout = 300

    func run() async throws {
        try await HostReplacementWorkflow(
            estate.context(assumeYes: yes),
            name: name,
            isOrdered: new,
            fingerprint: fingerprint,
            timeout: timeout
        ).run()
    }
}
