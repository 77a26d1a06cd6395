import ArgumentParser
import Operations

struct ForwardCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "forward",
        abstract: "Forward a local port to a container on any host.",
        discussion: """
            Trivet listens on 127.0.0.1 until you press Ctrl-C, and carries each TCP connection over SSH. The service
            does not need to publish the port. If it has several replicas, Trivet uses the first running one.

            EXAMPLES
              trivet forward forum_db 5432
              trivet forward site_web.2 8080:80
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "A service, a replica or a container.", completion: .estate(.services)) var name: String
    @Argument(help: "The container's port, or LOCAL:PORT to listen on a different local port.") var port: String

    func run() async throws {
        let forwarded = try ForwardedPort(port)
        try await PortForwarder(estate.context(), to: name, port: forwarded).run()
    }
}
