package import ArgumentParser
import Glibc
import Planning

/// `trivet`, the root of all commands.
package struct TrivetCommand: AsyncParsableCommand {
    package static let configuration = CommandConfiguration(
        commandName: "trivet",
        abstract: "Three plain Debian servers become one platform, described in one file.",
        discussion: """
            Describe your servers and stacks in trivet.yaml, look at the plan, apply it.

            EXAMPLES
              trivet init                 a key, an authority and a first trivet.yaml
              trivet check                every fault of the estate file at once
              trivet plan                 what would change, on which host, and why
              trivet apply                show the plan, ask, perform it
              trivet status               is all well, and can a host fail right now?
            """,
        version: Version.current,
        groupedSubcommands: [
            CommandGroup(
                name: "The estate",
                subcommands: [
                    InitCommand.self, AddCommand.self, CheckCommand.self, PlanCommand.self, ApplyCommand.self,
                    DeployCommand.self,
                    ImageCommand.self, SecretCommand.self, TrustCommand.self, AuthorityCommand.self, EdgeCommand.self,
                ]
            ),
            CommandGroup(
                name: "What runs",
                subcommands: [
                    StatusCommand.self, ConsoleCommand.self, RoutesCommand.self, PsCommand.self, LogsCommand.self,
                    ExecCommand.self, ServiceCommand.self, UpdateCommand.self, RebalanceCommand.self, JobsCommand.self,
                    EventsCommand.self, AlertsCommand.self,
                    VolumeCommand.self, DbCommand.self, StorageCommand.self, HostCommand.self, ServerCommand.self,
                ]
            ),
            CommandGroup(name: "Backups", subcommands: [BackupCommand.self, RestoreCommand.self, RecoverCommand.self]),
            CommandGroup(name: "Moving in", subcommands: [AdoptCommand.self, MoveCommand.self]),
            CommandGroup(name: "Rehearsal", subcommands: [LabCommand.self]),
            CommandGroup(
                name: "On hosts",
                subcommands: [
                    AgentCommand.self, RouterCommand.self, HostSessionCommand.self,
                    VolumeStandInCommand.self, DatabaseChangesCommand.self, HandOverLeadCommand.self,
                ]
            ),
        ]
    )

    package init() {}

    /// Runs the command line and ends the process with its exit code.
    package static func enter() async {
        BrokenPipes.watch()
        do {
            let command = try read(CommandWords.ordered(Array(CommandLine.arguments.dropFirst())))
            if var command = command as? any AsyncParsableCommand {
                try await command.run()
            } else {
                var command = command
                try command.run()
            }
        } catch {
            Glibc.exit(ExitCode.report(error) ?? reportUsage(error))
        }
        Glibc.exit(0)
    }

    /// Help is data; a wrong word on the command line is talk.
    private static func reportUsage(_ error: any Error) -> Int32 {
        let text = HelpText.fitted(
            fullMessage(for: error, columns: HelpText.unbroken),
            to: StandardOutput.size.columns
        )
        let status = exitCode(for: error)
        if status == .success {
            if !text.isEmpty { print(text) }
            return 0
        }
        if !text.isEmpty { Terminal.say(text) }
        return status == .validationFailure ? ExitCode.usage.rawValue : ExitCode.failed.rawValue
    }

    /// - Throws: ``Failure`` with what was meant, where a command is misspelt.
    private static func read(_ words: [String]) throws -> any ParsableCommand {
        if words.first == "help", let failure = CommandWords.misspelt(in: words) { throw failure }
        do { return try parseAsRoot(words) } catch {
            if let failure = CommandWords.misspelt(in: words) { throw failure }
            throw error
        }
    }
}
