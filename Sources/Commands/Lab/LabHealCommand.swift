import ArgumentParser
import Lab

struct LabHealCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "heal",
        abstract: "Reconnect hosts to their networks, by default to both.",
        discussion: """
            EXAMPLES
              trivet lab heal osprey
              trivet lab heal --all
            """
    )

    @OptionGroup var options: LabOptions
    @OptionGroup var choice: LabHostArguments
    @OptionGroup var cables: LabNetworkOptions

    func run() async throws {
        try Tools.check("heal")
        let lab = try options.lab()
        let sides = (cables.cable ?? .both).sides
        try await options.power(lab).cable(try choice.hosts(of: lab), sides, up: true)
    }
}
