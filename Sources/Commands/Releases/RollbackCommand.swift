import ArgumentParser
import Operations
import Systems

struct RollbackCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "rollback",
        abstract: "Return a stack to an earlier release, or list its releases.",
        discussion: """
            The release comes back with its images, variables and mounted files. Routes and logins stay as they are.
            The command needs none of the stack's files, and the next `trivet apply` deploys those again. A rollback
            that breaks a working page is undone.

            With --with-data, Trivet also restores the stack's volumes and databases to the moment at which that
            release was replaced. It shows what was written since then, and asks for confirmation. The newer data is
            kept under another name. After a failed release, the default is the data from just before it.

            EXAMPLES
              trivet rollback site --list
              trivet rollback site
              trivet rollback site --to 11
              trivet rollback blog --with-data
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The stack to roll back.", completion: .estate(.stacks)) var stack: String
    @Flag(help: "List the last ten releases, and change nothing.") var list = false
    @Option(help: ArgumentHelp("Return to this release instead of the one before the live one.", valueName: "release"))
    var to: Int?
    @Flag(help: "Also roll back the stack's volumes and databases.") var withData = false
    @Flag(name: [.customShort("y"), .long], help: "Skip the confirmation prompt.") var yes = false
    @Option(help: "Choose the output format of --list.") var format = OutputFormat.text

    func validate() throws {
        if list, to != nil || withData {
            throw ValidationError("--list changes nothing, so it takes no --to or --with-data")
        }
        if !list, format != .text { throw ValidationError("--format needs --list") }
    }

    func run() async throws {
        let rollback = StackRollback(try estate.context(assumeYes: yes), of: stack)
        guard list else { return try await rollback.run(to: to, withData: withData) }
        let releases: [ReleaseSummary] = try await rollback.releases()
        guard !releases.isEmpty || format == .json else {
            return Terminal.say("\(stack) has no releases yet. Its next change records what runs now as the first.")
        }
        try Listing.print(releases, as: format)
    }
}

extension ReleaseSummary: Listable {
    static let columns = ["RELEASE", "WHEN", "BY", "CHANGE", "RESULT"]

    var cells: [String] {
        let when: String = origin.kind == .found ? "before \(LocalTime.text(time))" : LocalTime.text(time)
        return ["\(number)", when, author, change, outcome].map { Terminal.visible($0) }
    }
}
