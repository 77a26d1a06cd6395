import ArgumentParser
import Escaping
import Hosts
import Operations
import Workspace

struct HostCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "host",
        abstract: "Add, access, drain, reboot, upgrade, install and replace hosts.",
        subcommands: [
            HostAddCommand.self, Shell.self, HostDrainCommand.self, HostResumeCommand.self, HostRebootCommand.self,
            HostUpgradeCommand.self,
            HostReplaceCommand.self, HostInstallCommand.self, HostWipeCommand.self, HostRotateCommand.self,
        ]
    )

    struct Shell: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "shell",
            abstract: "Open a root shell on a host, or run one command there.",
            discussion: """
                Standard input is passed to the program, and Trivet exits with the program's exit code.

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
            let interactive = Terminal.isForwarded
            let shell = await workspace.connector.sharedCommand(for: host, script: script, terminal: interactive)
            try ProcessReplacement.become(shell)
        }
    }
}
