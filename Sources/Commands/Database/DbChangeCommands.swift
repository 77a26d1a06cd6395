import ArgumentParser
import Operations

/// `trivet db drop`
struct DbDropCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "drop",
        abstract: "Remove a database, or a user, that is no longer in the estate file. For good.",
        discussion: """
            Asks for the name. Without a terminal it wants --confirm with the name again.

            EXAMPLES
              trivet db drop forum
              trivet db drop --user reporter
              trivet db drop forum --confirm forum
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The database, or with --user the user.") var name: String
    @Flag(help: "The name is a user's.") var user = false
    @Option(help: ArgumentHelp("The name once more: do not ask.", valueName: "name")) var confirm: String?

    func run() async throws {
        try await DatabaseRemoval(estate.context(), name: name, isUser: user, confirm: confirm).run()
    }
}

/// `trivet db recover`
struct DbRecoverCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "recover",
        abstract:
            "Recover the databases from one member's data, when quorum is lost and manual action is required.",
        discussion: """
            Agents bring a cluster back by themselves when that cannot lose anything. This is for when it could, because
            members are gone or their data differ. What only other members have is not lost: it is set aside on their hosts
            when they join again.

            EXAMPLES
              trivet db recover kestrel
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The host whose data the others get.", completion: .estate(.hosts)) var host: String
    @Flag(name: [.customShort("y"), .long], help: "Do not ask.") var yes = false

    func run() async throws {
        try await DatabaseClient(estate.context(assumeYes: yes)).recover(from: host)
    }
}

/// `trivet db restart`
struct DbRestartCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "restart",
        abstract: "Restart members of the database, one after the other; start one that was stopped.",
        discussion: """
            Each only when all others are synced, and the first that does not come back is the last.

            EXAMPLES
              trivet db restart merlin
              trivet db restart --all
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The hosts.", completion: .estate(.hosts)) var hosts: [String] = []
    @Flag(help: "All members, one after the other.") var all = false

    func validate() throws {
        if all != hosts.isEmpty { throw ValidationError("name the hosts, or say --all") }
    }

    func run() async throws {
        try await DatabaseClient(estate.context()).restart(hosts)
    }
}
