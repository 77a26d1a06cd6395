import ArgumentParser
import Migration

/// `trivet move-job`, started on the estate's first host by `trivet move` and `trivet db follow`.
struct MoveJobCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "move-job",
        abstract: "Run one step of a migration on this host.",
        discussion: "trivet starts it over SSH; there is no need to start it by hand.",
        shouldDisplay: false
    )

    @Flag(help: "Search the old copies of moved applications for writes, as the agent does regularly.") var watch =
        false

    func run() async throws {
        if watch { return try await MoveJobProcess.watchOldCopies() }
        try await MoveJobProcess.run(agent: AgentBridge())
    }
}
