import ArgumentParser
import Operations

struct DbDropCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "drop",
        abstract: "Permanently delete a database or user that is no longer in the estate file.",
        discussion: """
            You confirm by typing the name. Without a terminal, repeat the name with --confirm.

            EXAMPLES
              trivet db drop forum
              trivet db drop --user reporter
              trivet db drop forum --confirm forum
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The name of the database, or of the user with --user.") var name: String
    @Flag(help: "Delete a user instead of a database.") var user = false
    @Option(help: ArgumentHelp("Repeat the name to skip the confirmation prompt.", valueName: "name")) var confirm:
        String?
    @OptionGroup var postgres: PostgresOption

    func run() async throws {
        try await DatabaseRemoval(estate.context(), name: name, isUser: user, confirm: confirm).run(
            isPostgres: postgres.isChosen
        )
    }
}

struct DbRecoverCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "recover",
        abstract:
            "Recover the databases from one member's data, when quorum is lost and manual action is required.",
        discussion: """
            The agents recover the cluster automatically when no data can be lost. Use this command when they cannot,
            because members are missing or their data differs. It is refused while any member accepts writes.

            With MariaDB, data that only other members have is set aside on their hosts when they rejoin. With
            PostgreSQL it is lost.

            EXAMPLES
              trivet db recover kestrel
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The host whose data is copied to the other members.", completion: .estate(.hosts)) var host: String
    @Flag(name: [.customShort("y"), .long], help: "Skip the confirmation prompt.") var yes = false
    @OptionGroup var postgres: PostgresOption

    func run() async throws {
        let context = try estate.context(assumeYes: yes)
        if let access = try await PostgresAccess.meant(context, isChosen: postgres.isChosen) {
            return try await access.recover(from: host)
        }
        try await DatabaseClient(context).recover(from: host)
    }
}

struct DbRestartCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "restart",
        abstract: "Restart database members one at a time, or start a stopped member.",
        discussion: """
            Trivet restarts a member only while all others are synced, and moves the writer role away first. It waits
            for a member that is catching up or running a long statement. If a member does not come back, the remaining
            ones are not restarted.

            EXAMPLES
              trivet db restart merlin
              trivet db restart --all
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The hosts whose database members to restart.", completion: .estate(.hosts)) var hosts: [String] =
        []
    @Flag(help: "Restart all members, one at a time.") var all = false
    @OptionGroup var postgres: PostgresOption

    func validate() throws {
        if all != hosts.isEmpty { throw ValidationError("either name the hosts, or use --all") }
    }

    func run() async throws {
        let context = try estate.context()
        if let access = try await PostgresAccess.meant(context, isChosen: postgres.isChosen) {
            return try await access.restart(hosts)
        }
        try await DatabaseClient(context).restart(hosts)
    }
}
