import ArgumentParser
import Estate
import FoundationEssentials
import Hosts
import Operations
import Planning
import Systems
import Workspace

/// `trivet exec`
struct ExecCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "exec",
        abstract: "Run a program in a container, wherever it runs.",
        discussion: """
            Of a service with several replicas the first running one is taken.
            Ends with the program's own exit code, and with 127 when the container
            does not have the program.

            EXAMPLES
              trivet exec site_web -- ls /var/www
              trivet exec site_web.2
              trivet exec site_web --user root --env DEBUG=1 -- env
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "A service such as site_web, or a container's name or id.", completion: .estate(.services))
    var name: String
    @Argument(parsing: .postTerminator, help: "The program and its arguments; bash, or sh, when none is given.")
    var command: [String] = []
    @Option(
        name: [.customShort("u"), .long],
        help: ArgumentHelp("As this user of the container: a name or number, with :GROUP if wanted.")
    )
    var user: String?
    @Option(name: [.customShort("w"), .long], help: ArgumentHelp("In this directory.", valueName: "path"))
    var workdir: String?
    @Option(
        name: [.customShort("e"), .long],
        help: ArgumentHelp("Set a variable, or hand on this machine's; may be repeated.", valueName: "name=value")
    )
    var env: [String] = []

    func run() async throws {
        let context = try estate.context()
        let workspace = context.workspace
        let variables = try ContainerProgram.variables(env, ProcessInfo.processInfo.environment)
        let container = try await EstateClient(context).ask { [name] found, _ in
            try found.container(toRunIn: name)
        }
        guard let host = try workspace.draft().host(named: container.host) else {
            throw Failure(.failed, "its host is not in the estate file", host: container.host)
        }
        let program = ContainerProgram(
            container: container.id,
            words: command,
            user: user,
            directory: workdir,
            variables: variables
        )
        let isInteractive = Terminal.isInteractive
        let script = program.command(isInteractive: isInteractive).description
        try Successor.become(workspace.connector.command(for: host, script: "exec \(script)", terminal: isInteractive))
    }
}
