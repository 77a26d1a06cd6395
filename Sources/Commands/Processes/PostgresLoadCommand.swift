import ArgumentParser
import DataStores

struct PostgresLoadCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: PostgresLoad.commandName,
        abstract: "Create a PostgreSQL database from the SQL on standard input.",
        discussion: "`trivet db load` starts this command. You do not need to run it yourself.",
        shouldDisplay: false
    )

    @Argument(help: "The database whose owner and extensions the new one gets.") var database: String
    @Argument(help: "The name of the new database.") var target: String
    @Argument(help: "This host's name in the estate.") var host: String

    func run() async throws {
        let status = await PostgresLoad(for: database, into: target, on: host).run { Terminal.say($0) }
        if status != 0 { throw SilentExit(status: status) }
    }
}
