import ArgumentParser
import DataStores
import Operations

struct DbReplaceCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "replace",
        abstract: "Atomically replace a database's tables with those of another database.",
        discussion: """
            Use this command to switch to a copy that `trivet restore` made. The previous tables move to a new database
            with a timestamped name. To undo the change, run the command again with that name.

            With MariaDB, clients see the new tables from their next statement on. Views, routines and events do not
            change. A restored copy is deleted once all its tables have moved. With PostgreSQL, the whole databases swap
            their names, and clients must connect again.

            EXAMPLES
              trivet db replace forum forum_2026_12_15
              trivet db replace forum forum_2026_12_15 --table posts
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The database.", completion: .estate(.databases)) var database: String
    @Argument(help: "The database that has the replacement tables.") var other: String
    @Option(help: ArgumentHelp("Replace only this table.", valueName: "name")) var table: String?
    @Flag(name: [.customShort("y"), .long], help: "Skip the confirmation prompt.") var yes = false

    func run() async throws {
        let context = try estate.context(assumeYes: yes)
        let isPostgres = try await PostgresAccess.meant(context, database: database) != nil
        try await DataReplacer(
            context,
            store: isPostgres ? PostgresStore() : MariaDBStore(),
            name: database,
            other: other,
            table: table
        ).confirmAndRun()
    }
}
