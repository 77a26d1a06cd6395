import ArgumentParser
import Operations

/// `trivet host resume`
struct HostResumeCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "resume",
        abstract: "Let a drained host run services again.",
        discussion: """
            Services that run elsewhere stay where they are; the host gets what is started or updated from now on. A reboot
            that was begun is given up.

            EXAMPLES
              trivet host resume merlin
            """
    )

    @OptionGroup var choice: HostChoice

    func run() async throws {
        try await HostAvailability(choice.estate.context(), name: choice.name).resume()
    }
}
