import ArgumentParser
import DataStores
import Hosts

struct PostgresUnloadCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: PostgresUnload.commandName,
        abstract: "Print a PostgreSQL database as SQL for another server.",
        discussion: "`trivet db move --back` starts this command. You do not need to run it yourself.",
        shouldDisplay: false
    )

    @Argument(help: "The database.") var database: String
    @Argument(help: "This host's name in the estate.") var host: String

    func run() async throws {
        let status = await PostgresUnload(database, on: host).run(write: StandardStreams.write) { Terminal.say($0) }
        if status != 0 { throw SilentExit(status: status) }
    }
}
