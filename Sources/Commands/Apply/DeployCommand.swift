import ArgumentParser
import Operations

/// `trivet deploy`
struct DeployCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "deploy",
        abstract: "Bring one stack to what its Compose file says, and follow it to the end.",
        discussion: """
            Nothing else of the estate is touched. The hosts are told what the estate file says of the stack's volumes.
            When a service does not come up, its last log lines are shown.

            EXAMPLES
              trivet deploy site
              trivet deploy site --yes --timeout 60
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The stack's name in the estate file.", completion: .estate(.stacks)) var stack: String
    @Flag(name: [.customShort("y"), .long], help: "Do not ask.") var yes = false
    @Option(help: ArgumentHelp("Timeout for a stack without progress.", valueName: "seconds")) var timeout = 300

    func run() async throws {
        try await Deployment(estate.context(assumeYes: yes)).deploy(stack, timeout: timeout)
    }
}
