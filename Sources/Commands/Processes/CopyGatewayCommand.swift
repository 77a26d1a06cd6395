import Agent
import ArgumentParser
import Systems

struct CopyGatewayCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: CopyLinks.command,
        abstract: "Serve the sites of a stack's copy to the operator's browser.",
        discussion: "Trivet starts this command in a container of each copy. You do not need to run it yourself.",
        shouldDisplay: false
    )

    @Argument(help: "The copy's sites, as JSON.") var settings: String

    func run() async throws { try await CopyGateway.serve(settings) }
}
