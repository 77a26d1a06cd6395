import ArgumentParser
import Operations

struct InitCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "init",
        abstract: "Create an estate: trivet.yaml, your key, a certificate authority and known_hosts.",
        discussion: """
            Existing files are not changed, so the command is safe to run again.

            EXAMPLES
              mkdir my-estate && cd my-estate && trivet init
              trivet init --name weather-watch
            """
    )

    @OptionGroup var estate: EstateOption
    @Option(help: ArgumentHelp("Set the estate's name in a new trivet.yaml.", valueName: "name")) var name: String?

    func run() async throws {
        try await EstateSetup(namedFile: estate.file, name: name, dialogue: TerminalDialogue()).run()
    }
}
