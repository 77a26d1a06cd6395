import ArgumentParser
import FoundationEssentials
import Operations
import Planning
import Systems

struct MaintenanceCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "maintenance",
        abstract: "Show visitors a maintenance page instead of an application.",
        discussion: """
            EXAMPLES
              trivet maintenance on weather.example --message "Back at ten."
              trivet maintenance
              trivet maintenance off weather.example
            """,
        subcommands: [List.self, On.self, Off.self],
        defaultSubcommand: List.self
    )

    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list",
            abstract: "List the routes that show a maintenance page.",
            discussion: """
                EXAMPLES
                  trivet maintenance list --format json
                """
        )

        @OptionGroup var estate: EstateOption
        @Option(help: "Choose the output format.") var format = OutputFormat.text

        func run() async throws {
            let notices = try await MaintenanceClient(estate.context()).notices()
            try Listing.print(notices, as: format)
            if notices.isEmpty, format == .text { Terminal.say("no route shows a maintenance page") }
        }
    }

    struct On: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "on",
            abstract: "Switch the maintenance page on, or change its message.",
            discussion: """
                Visitors get the page with status 503 until you switch it off. The application keeps running, and
                addresses in network.admin still reach it. The command returns when the hosts serve the page.

                EXAMPLES
                  trivet maintenance on weather.example --message "Back at ten."
                  trivet maintenance on weather.example/api
                """
        )

        @OptionGroup var estate: EstateOption
        @Argument(help: "The routes to close. A name includes all its paths.", completion: .estate(.routes))
        var routes: [String]
        @Option(help: ArgumentHelp("Show this text on the page.", valueName: "text"))
        var message = "Please try again later."

        func validate() throws {
            guard (1...2000).contains(message.utf8.count) else {
                throw ValidationError("--message must be between 1 and 2000 bytes long")
            }
        }

        func run() async throws { try await MaintenanceClient(estate.context()).set(message, on: routes) }
    }

    struct Off: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "off",
            abstract: "Switch the maintenance page off.",
            discussion: """
                EXAMPLES
                  trivet maintenance off weather.example
                """
        )

        @OptionGroup var estate: EstateOption
        @Argument(help: "The routes to open. A name includes all its paths.", completion: .estate(.routes))
        var routes: [String]

        func run() async throws { try await MaintenanceClient(estate.context()).set(nil, on: routes) }
    }
}

extension MaintenanceNotice: Listable {
    static let columns = ["ROUTE", "SINCE", "BY", "MESSAGE"]

    var cells: [String] { [route, since.ISO8601Format(), who.visible, message.visible] }
}
