import ArgumentParser
import Operations

/// `trivet move-job --watch`, started regularly by the agent of the estate's first host.
struct MoveJobCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "move-job",
        abstract: "Search the old copies of moved applications for writes.",
        discussion: "The agent starts this command. You do not need to run it yourself.",
        shouldDisplay: false
    )

    @Flag(help: "Store the results for the agent.") var watch = false

    func run() async throws {
        guard watch else { throw ValidationError("--watch is required") }
        try await MoveRequest.watchOldCopies()
    }
}
