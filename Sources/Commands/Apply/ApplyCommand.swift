import ArgumentParser
import Operations

struct ApplyCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "apply",
        abstract: "Show the plan, ask for confirmation, and make the hosts match the estate file.",
        discussion: """
            Trivet changes hosts in parallel, but restarts engines such as Docker on one host at a time. A failure on
            one host does not stop the others. Without a terminal, add --yes.

            If another checkout has changed the estate, the plan says so first. To remove something that it has added
            and that your checkout has never had, answer a separate question or add --allow-removals.

            For a plan of more than ten steps, a terminal shows counters, the running steps, warnings and failures. To
            get a line for every step, send standard error to a pipe or a file.

            Ctrl-C stops the command after the current step on each host. A second Ctrl-C exits immediately, and the
            hosts still finish those steps. Run the command again to continue.

            This command also installs your version of Trivet on the hosts, and renews their certificates once they are
            a year old. A host that is off keeps its version until the next apply. The command refuses to change a host
            that runs a newer version.

            EXAMPLES
              trivet apply
              trivet apply --yes
              trivet apply --only stacks
              trivet apply --host merlin
            """
    )

    @OptionGroup var estate: EstateOption
    @OptionGroup var options: SelectionOptions
    @Flag(name: [.customShort("y"), .long], help: "Skip the confirmation prompt.") var yes = false
    @Flag(help: "Allow the plan to remove what another checkout has added.") var allowRemovals = false
    @Flag(help: "Replace DNS records at Cloudflare or Hetzner that point elsewhere.") var takeOver = false
    @Option(help: ArgumentHelp("Fail if a stack makes no progress for this long.", valueName: "seconds")) var timeout =
        300

    func run() async throws {
        let change = try EstateChange(
            estate.context(assumeYes: yes),
            selection: options.selection(),
            hostNames: options.hosts,
            takesOver: takeOver
        )
        try await Terminal.whileBusy { try await change.apply(timeout: timeout, allowsRemovals: allowRemovals) }
    }
}
