import ArgumentParser
import Escaping
import Hosts
import Operations
import Workspace

/// `trivet host`
struct HostCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "host",
        abstract: "One host: a shell on it, its services, its reboot, its updates, its successor, and its disks.",
        subcommands: [
            Shell.self, HostDrainCommand.self, HostResumeCommand.self, HostRebootCommand.self, HostUpgradeCommand.self,
            HostReplaceCommand.self, HostInstallCommand.self, HostWipeCommand.self,
        ]
    )

    struct Shell: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "A shell as root on a host, or one command there.",
            discussion: """
                Input is passed through, and the exit code is the command's own.

                EXAMPLES
                  trivet host shell kestrel
                  trivet host shell kestrel -- docker node ls
                  trivet host shell kestrel -- docker load < images.tar
                """
        )
        @OptionGroup var estate: EstateOption
        @Argument(help: "The host's name in the estate file.", completion: .estate(.hosts)) var name: String
        @Argument(parsing: .postTerminator, help: "A program and its arguments.") var command: [String] = []

        func run() async throws {
            let workspace = try estate.workspace()
            let host = try workspace.draft().chosen(name)
            let script =
                command.isEmpty
                ? "exec \"${SHELL:-sh}\" -l" : "exec " + command.map(Quote.shell).joined(separator: " ")
            let interactive = Terminal.isInteractive
            try Successor.become(workspace.connector.command(for: host, script: script, terminal: interactive))
        }
    }
}
