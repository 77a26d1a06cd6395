import ArgumentParser
import Operations

/// `trivet init`
struct InitCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "init",
        abstract: "Make what an estate needs beside its file: key, authority, known_hosts, a first trivet.yaml.",
        discussion: """
            What is there already is left as it is, so it may be run again.

            EXAMPLES
              mkdir my-estate && cd my-estate && trivet init
              trivet init --name weather-watch
            """
    )

    @OptionGroup var estate: EstateOption
    @Option(help: ArgumentHelp("The estate's name, when there is no trivet.yaml yet.", valueName: "name")) var name:
        String?

    func run() async throws {
        try await EstateSetup(namedFile: estate.file, name: name, dialogue: TerminalDialogue()).run()
    }
}
