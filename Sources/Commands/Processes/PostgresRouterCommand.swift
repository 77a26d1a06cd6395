import ArgumentParser
import Planning
import Router
import Systems

struct PostgresRouterCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: PostgresRouterSystem.name.rawValue,
        abstract: "Run the router that leads applications to PostgreSQL's primary.",
        discussion: "systemd starts this command. You do not need to run it yourself.",
        shouldDisplay: false
    )

    @Option(help: ArgumentHelp("Read the settings from this file.", valueName: "file"), completion: .file())
    var config = PostgresRouterSystem.path

    func run() async throws { try await PostgresRouterMain.run(settingsPath: config) }
}
