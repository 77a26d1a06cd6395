import ArgumentParser

struct DbCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "db",
        abstract: "Inspect, dump, load, restart and recover databases.",
        discussion: """
            EXAMPLES
              trivet db status
              trivet db top
              trivet db shell forum
              trivet db dump forum > forum.sql
              trivet db recover kestrel         recover manually after quorum is lost
            """,
        subcommands: [
            DbStatusCommand.self, DbTopCommand.self, DbShellCommand.self, DbUsersCommand.self, DbDumpCommand.self,
            DbLoadCommand.self, DbMoveCommand.self, DbCheckCommand.self, DbFollowCommand.self, DbReplaceCommand.self,
            DbDropCommand.self, DbRestartCommand.self, DbRecoverCommand.self,
        ]
    )
}
