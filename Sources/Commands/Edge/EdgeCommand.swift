import ArgumentParser
import Operations

/// `trivet edge`
struct EdgeCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "edge",
        abstract: "The way in from the Internet.",
        subcommands: [Rotate.self]
    )

    struct Rotate: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Give the tunnel a new secret and send every old connector away.",
            discussion: """
                After a host was lost or stolen: whoever has the tunnel's secret can receive visitors' requests. Visitors may
                wait some seconds, until the first host has connected with the new one.

                EXAMPLES
                  trivet edge rotate
                """
        )

        @OptionGroup var estate: EstateOption
        @Flag(name: [.customShort("y"), .long], help: "Do not ask.") var yes = false

        func run() async throws {
            try await TunnelRotation(estate.context(assumeYes: yes)).run()
        }
    }
}
