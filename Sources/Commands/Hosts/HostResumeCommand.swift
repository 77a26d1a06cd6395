import ArgumentParser
import Operations

struct HostResumeCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "resume",
        abstract: "Let a drained host run services again.",
        discussion: """
            The command ends a drain or cancels an unfinished reboot, and clears the host's `noout` flag in Ceph.

            New and updated tasks can run on the host immediately. Running services move back later, when the estate is
            rebalanced. See `trivet rebalance`.

            EXAMPLES
              trivet host resume merlin
            """
    )

    @OptionGroup var choice: HostArguments

    func run() async throws {
        try await HostAvailability(choice.estate.context(), name: choice.name).resume()
    }
}
