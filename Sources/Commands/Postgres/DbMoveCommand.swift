import ArgumentParser
import Operations

struct DbMoveCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "move",
        abstract: "Move a stack's own PostgreSQL database into the estate's PostgreSQL, or back.",
        discussion: """
            First add the database to the estate file and apply that. Then remove the database's service from the stack's
            files, point the application at the estate's server, and run this command instead of deploying the stack.

            The command stops the stack, copies the data, compares the rows, and deploys and starts the stack. The
            container's volume is kept. To go back with all new rows, restore the stack's files and add --back.

            EXAMPLES
              trivet db move wiki_db
              trivet db move wiki_db wiki --back
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The service with the stack's own server, such as wiki_db.", completion: .estate(.services))
    var service: String
    @Argument(help: "The estate's database. Defaults to the one that the stack uses.", completion: .estate(.databases))
    var database: String?
    @Option(help: "The database in the container, if it has several.") var name: String?
    @Flag(help: "Move the data from the estate's server into the container.") var back = false
    @Flag(name: [.customShort("y"), .long], help: "Skip the confirmation prompt.") var yes = false
    @Flag(help: "Allow the deployment to remove what another checkout has added.") var allowRemovals = false
    @Option(help: ArgumentHelp("Fail if the stack makes no progress for this long.", valueName: "seconds"))
    var timeout = 300

    func run() async throws {
        let request = PostgresMoveRequest(service: service, database: database, containerDatabase: name, isBack: back)
        let move = try await PostgresMove(request, in: estate.context(assumeYes: yes), timeout: timeout)
        try await move.confirmAndRun(allowsRemovals: allowRemovals)
    }
}
