import ArgumentParser
import Lab

struct LabKillCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "kill",
        abstract: "Power hosts off without warning.",
        discussion: """
            Processes get no chance to shut down or close their connections. The host's disk is kept.

            EXAMPLES
              trivet lab kill merlin
              trivet lab kill --all        simulate a power failure of all hosts
            """
    )

    @OptionGroup var options: LabOptions
    @OptionGroup var choice: LabHostArguments

    func run() async throws {
        try Tools.check("kill")
        let lab = try options.lab()
        try await options.power(lab).kill(try choice.hosts(of: lab))
    }
}
