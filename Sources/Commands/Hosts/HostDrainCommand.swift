import ArgumentParser
import Operations

/// `trivet host drain`
struct HostDrainCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "drain",
        abstract: "Move what a host runs to the other hosts, and start nothing there any more.",
        discussion: """
            Waits until nothing of the Swarm runs there and what ran there runs elsewhere; volumes follow. It refuses, and
            says why, when the estate cannot do without a host now. It may be interrupted at any moment: running it again
            goes on. `trivet host resume` ends it.

            EXAMPLES
              trivet host drain merlin
              trivet host drain merlin --force
            """
    )

    @OptionGroup var choice: HostChoice
    @Flag(help: "Drain it even when the estate cannot do without a host now.") var force = false
    @Option(help: ArgumentHelp("Timeout until all has moved.", valueName: "seconds")) var timeout = 300

    func run() async throws {
        try await HostAvailability(choice.estate.context(), name: choice.name).drain(force: force, timeout: timeout)
    }
}
