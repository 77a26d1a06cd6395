import ArgumentParser
import Operations

/// `trivet apply`
struct ApplyCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "apply",
        abstract: "Show the plan, ask, and make the hosts match the estate.",
        discussion: """
            Hosts are changed side by side; engines are restarted on one host after the other. A host that fails does not
            stop the others. It may be interrupted at any moment: running it again finishes the work. Without a terminal
            it wants --yes.

            EXAMPLES
              trivet apply
              trivet apply --yes
              trivet apply --only stacks
              trivet apply --host merlin
            """
    )

    @OptionGroup var estate: EstateOption
    @OptionGroup var options: SelectionOptions
    @Flag(name: [.customShort("y"), .long], help: "Do not ask.") var yes = false
    @Flag(help: "Let names lead here that lead elsewhere at Cloudflare today.") var takeOver = false
    @Option(help: ArgumentHelp("Timeout for a stack without progress.", valueName: "seconds")) var timeout = 300

    func run() async throws {
        try await EstateChange(
            estate.context(assumeYes: yes),
            selection: options.selection(),
            hostNames: options.hosts,
            takesOver: takeOver
        ).apply(timeout: timeout)
    }
}
