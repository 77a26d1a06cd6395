import ArgumentParser
import DataStores
import Operations

/// `trivet db replace`
struct DbReplaceCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "replace",
        abstract: "Put the tables of another database in the place of one's, in one step.",
        discussion: """
            Such as those that `trivet restore` made. What was there gets a database of its own, with the time in its name: the
            same command with that name undoes it. Who uses the database sees the other tables from one statement to the next.
            Views, routines and events stay as they are. A copy that was restored goes when all its tables have.

            EXAMPLES
              trivet db replace forum forum_2026_12_15
              trivet db replace forum forum_2026_12_15 --table posts
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The database.", completion: .estate(.databases)) var database: String
    @Argument(help: "Whose tables take the place of its own.") var other: String
    @Option(help: ArgumentHelp("This table alone.", valueName: "name")) var table: String?
    @Flag(name: [.customShort("y"), .long], help: "Do not ask.") var yes = false

    func run() async throws {
        try await DataReplacer(
            estate.context(assumeYes: yes),
            store: MariaDBStore(),
            name: database,
            other: other,
            table: table
        ).confirmAndRun()
    }
}
