import ArgumentParser
import Operations

struct EdgeCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "edge",
        abstract: "Manage ingress from the Internet.",
        subcommands: [Rotate.self]
    )

    struct Rotate: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "rotate",
            abstract: "Rotate the Cloudflare Tunnel's secret, and disconnect all old connectors.",
            discussion: """
                Run this command after a host is lost or stolen, because anyone with the tunnel's secret can receive
                your visitors' requests. Requests may be delayed for a few seconds, until the first host connects with
                the new secret.

                EXAMPLES
                  trivet edge rotate
                """
        )

        @OptionGroup var estate: EstateOption
        @Flag(name: [.customShort("y"), .long], help: "Skip the confirmation prompt.") var yes = false

        func run() async throws {
            try await TunnelRotation(estate.context(assumeYes: yes)).run()
        }
    }
}
