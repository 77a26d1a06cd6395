import ArgumentParser
import Lab

struct LabCutCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "cut",
        abstract: "Disconnect hosts from a network, by default the private one.",
        discussion: """
            The host keeps running, as if its cable had been pulled. Use `trivet lab heal` to reconnect it.

            EXAMPLES
              trivet lab cut osprey
              trivet lab cut osprey --both
              trivet lab cut osprey --from merlin
            """
    )

    @OptionGroup var options: LabOptions
    @OptionGroup var choice: LabHostArguments
    @OptionGroup var cables: LabNetworkOptions
    @Option(
        help:
            "Drop only the private traffic between the named hosts and this one. Other hosts still reach both sides."
    )
    var from: String?

    func validate() throws {
        if from != nil, cables.cable != nil {
            throw ValidationError("--from applies only to the private network: remove --private, --outside or --both")
        }
    }

    func run() async throws {
        try Tools.check("cut")
        let lab = try options.lab()
        if let from {
            return try await options.power(lab).part(try choice.hosts(of: lab), from: try lab.hosts(named: [from]))
        }
        let sides = (cables.cable ?? .private).sides
        try await options.power(lab).cable(try choice.hosts(of: lab), sides, up: false)
    }
}
