import ArgumentParser
import Operations
import Estate
import Hosts
import Planning
import Systems
import Trust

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
            let workspace = try estate.workspace()
            guard try workspace.estate().edge.cloudflare != nil else {
                throw Failure(.invalid, "the estate has no tunnel", next: "docs/way-in.md says how to get one")
            }
            try await Authority.rotateTunnel(workspace.store, by: 1)
            let intent = try await workspace.intent(Selection(only: [TunnelSystem.name]))
            do {
                try await Sessions.with(intent.estate.hosts, connector: workspace.connector) { sessions in
                    try await ApplyRun(intent: intent, sessions: sessions, yes: yes, timeout: 300).perform(
                        what: "trivet edge rotate"
                    )
                }
            } catch let failure as Failure where failure.kind == .declined {
                try await Authority.rotateTunnel(workspace.store, by: -1)
                throw failure
            }
            Terminal.say("Keep secrets.yaml.age in your version control.")
        }
    }
}
