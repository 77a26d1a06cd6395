package import ArgumentParser
import Glibc
import Hosts
import Planning
import Workspace

/// `trivet`, the root of all commands.
package struct TrivetCommand: AsyncParsableCommand {
    package static let configuration = CommandConfiguration(
        commandName: "trivet",
        abstract: "Turn a few Debian servers into one platform, described in one file.",
        discussion: """
            An estate is the servers and applications that one trivet.yaml describes. Edit that file, review the plan,
            and apply it.

            Without a terminal, commands that ask for confirmation need --yes.

            EXAMPLES
              trivet init                 create trivet.yaml and the keys
              trivet check                check the estate's files for errors
              trivet plan                 show what would change
              trivet apply                show the plan, confirm and apply it
              trivet status               show health and fault tolerance
            """,
        version: TrivetVersion.current.number,
        subcommands: internalCommands,
        groupedSubcommands: groups
    )

    private static let groups = [
        CommandGroup(
            name: "Estate",
            subcommands: [
                InitCommand.self, CheckCommand.self, PlanCommand.self, ApplyCommand.self, SecretCommand.self,
                OperatorCommand.self,
            ]
        ),
        CommandGroup(
            name: "Deployment",
            subcommands: [
                AddCommand.self, DeployCommand.self, RollbackCommand.self, ImageCommand.self, UpdateCommand.self,
                TokenCommand.self, RemoveCommand.self,
            ]
        ),
        CommandGroup(
            name: "Monitoring",
            subcommands: [
                StatusCommand.self, ConsoleCommand.self, PsCommand.self, LogsCommand.self, RequestsCommand.self,
                EventsCommand.self, AlertsCommand.self, MetricsCommand.self,
            ]
        ),
        CommandGroup(
            name: "Application",
            subcommands: [
                ServiceCommand.self, ExecCommand.self, RunCommand.self, ForwardCommand.self, JobsCommand.self,
                CopyCommand.self,
            ]
        ),
        CommandGroup(name: "Ingress", subcommands: [RoutesCommand.self, MaintenanceCommand.self, EdgeCommand.self]),
        CommandGroup(
            name: "Data",
            subcommands: [
                VolumeCommand.self, DbCommand.self, StorageCommand.self, BackupCommand.self, RestoreCommand.self,
                RecoverCommand.self,
            ]
        ),
        CommandGroup(
            name: "Host",
            subcommands: [
                HostCommand.self, ServerCommand.self, RebalanceCommand.self, TrustCommand.self, AuthorityCommand.self,
            ]
        ),
        CommandGroup(
            name: "Other",
            subcommands: [AdoptCommand.self, MoveCommand.self, LabCommand.self, VersionCommand.self]
        ),
    ]

    /// The processes that Trivet starts on hosts. The help does not list them.
    private static let internalCommands: [any ParsableCommand.Type] = [
        AgentCommand.self, RouterCommand.self, HostSessionCommand.self, VolumeStandInCommand.self,
        DatabaseChangesCommand.self, HandOverLeadCommand.self, RequestRecorderCommand.self, EdgeStandInCommand.self,
        DNSChallengeCommand.self, MoveJobCommand.self, BackupJobCommand.self, PostgresRouterCommand.self,
        VolumeFilesCommand.self, HostJobCommand.self, CopyGatewayCommand.self,
    ]

    package init() {}

    /// Runs the command line and ends the process with its exit code.
    package static func enter() async {
        CrashReport.enable()
        BrokenPipes.watch()
        do {
            try HostnameLauncher.launchIfRequested()
            let command = try read(CommandLineArguments.ordered(Array(CommandLine.arguments.dropFirst())))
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

    /// Prints requested help to standard output, or a usage error to standard error. Returns the exit code.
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

    /// - Throws: a ``Failure`` with suggestions if a command is misspelt.
    private static func read(_ words: [String]) throws -> any ParsableCommand {
        // Every command waits for a session on each host, and the parser takes long to inspect all subcommands.
        if words == [HostSessionCommand.configuration.commandName] { return HostSessionCommand() }
        if words.first == "help", let failure = CommandLineArguments.misspelt(in: words) { throw failure }
        do { return try parseAsRoot(words) } catch {
            let stacks = { (try? EstateCompletion.stacks.names(in: EstateCompletion.workspace(of: words))) ?? [] }
            throw CommandLineArguments.misspelt(in: words, stacks: stacks) ?? error
        }
    }
}
