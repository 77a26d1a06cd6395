import ArgumentParser
import Estate
import Hosts
import Operations
import Planning
import Systems
import Workspace

struct ExecCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "exec",
        abstract: "Run a program in a container on any host.",
        discussion: """
            If the service has several replicas, Trivet uses the first running one. It exits with the program's exit
            code, or with 127 if the container does not have the program.

            EXAMPLES
              trivet exec site_web -- ls /var/www
              trivet exec site_web.2
              trivet exec site_web --user root --env DEBUG=1 -- env
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(
        help: "A service, a replica, a container name, or a container ID of at least six characters.",
        completion: .estate(.services)
    )
    var name: String
    @OptionGroup var options: ProgramOptions

    func run() async throws {
        let context = try estate.context()
        let workspace = context.workspace
        var program = try options.program()
        let container = try await EstateClient(context).container(toRunIn: name)
        guard let host = try workspace.draft().host(named: container.host) else {
            throw Failure(.failed, "the container's host is not in the estate file", host: container.host)
        }
        program.container = container.id
        let isInteractive = Terminal.isForwarded
        let script = program.command(isInteractive: isInteractive).description
        try ProcessReplacement.become(
            await workspace.connector.sharedCommand(for: host, script: "exec \(script)", terminal: isInteractive)
        )
    }
}
