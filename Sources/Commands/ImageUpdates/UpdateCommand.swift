import ArgumentParser
import Estate
import FoundationEssentials
import Operations
import Planning
import Systems
import Workspace

/// `trivet update`
struct UpdateCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "update",
        abstract: "New images: what waits and why; take, skip or undo one.",
        discussion: """
            For stacks with `update: auto` or `update: notify`.

            EXAMPLES
              trivet update
              trivet update site_web --now
              trivet update skip site_web
              trivet update back blog_web --with-data
            """,
        subcommands: [List.self, Skip.self, Back.self, Hook.self],
        defaultSubcommand: List.self
    )

    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "What is new, since when, and why it waits. With --now, take it.",
            discussion: """
                --now does not wait for the window, the waiting time or a healthy estate. It asks before an image that was refused, or
                that may harm data. The update goes on if you stop waiting.

                EXAMPLES
                  trivet update list --check
                  trivet update site --now
                """
        )

        @OptionGroup var estate: EstateOption
        @Argument(help: "Only this stack or service.", completion: .estate(.stacks, .services)) var name: String?
        @Flag(help: "Ask the registries first.") var check = false
        @Flag(help: "Update it now, and wait for the result.") var now = false
        @Flag(name: [.customShort("y"), .long], help: "Do not ask.") var yes = false
        @Option(help: "How to print it: text or json.") var format = OutputFormat.text

        func validate() throws {
            if now, name == nil { throw ValidationError("--now needs the name of a stack or a service") }
        }

        func run() async throws {
            let units = try await UpdateClient.with(estate.context(assumeYes: yes)) { client in
                var units = try await client.units(name, checks: check || now)
                for index in units.indices where now { units[index] = try await client.take(units[index]) }
                return units
            }
            guard !units.isEmpty || format == .json else {
                return Terminal.say(
                    "No stack looks for new images: write `update: auto` or `update: notify` for one, then `trivet apply`."
                )
            }
            try Listing.print(units, as: format)
            let remarks = units.flatMap(\.remarks)
            if format == .text, !remarks.isEmpty { print("\n" + remarks.joined(separator: "\n")) }
        }
    }

    struct Skip: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Never take the image that waits. A newer one is taken.",
            discussion: "EXAMPLES\n  trivet update skip site_web"
        )

        @OptionGroup var estate: EstateOption
        @Argument(help: "The service, such as site_web.", completion: .estate(.services)) var name: String

        func run() async throws {
            try await UpdateClient.with(estate.context()) { try await $0.skip(name) }
        }
    }

    struct Back: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Run the image before the last update again, and skip the newer one.",
            discussion: """
                With --with-data the stack's volumes and databases go back to the moment before that update too. It shows what was written
                since, and asks. The newer data stays under a name of its own.

                EXAMPLES
                  trivet update back site_web
                  trivet update back blog_web --with-data
                """
        )

        @OptionGroup var estate: EstateOption
        @Argument(help: "The service, such as site_web.", completion: .estate(.services)) var name: String
        @Flag(help: "Put its stack's volumes and databases back too.") var withData = false
        @Flag(name: [.customShort("y"), .long], help: "Do not ask.") var yes = false

        func run() async throws {
            try await UpdateClient.with(estate.context(assumeYes: yes)) {
                try await $0.rollBack(name, withData: withData)
            }
        }
    }

    struct Hook: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Print the address by which a CI job or a registry says that there is a new image.",
            discussion: """
                A POST to it has the registries asked at once; its body is not read. Every name of the estate serves the path.

                EXAMPLES
                  trivet update hook
                """
        )

        @OptionGroup var estate: EstateOption

        func run() async throws {
            let design = try await estate.workspace().intent()
            guard design.estate.hasUpdates,
                let name = design.estate.consoleName ?? design.estate.stacks.flatMap(\.routes).first?.hostName
            else {
                throw Failure(
                    .invalid,
                    "the estate has no hook",
                    next: "it needs a route, and a stack with `update: auto` or `update: notify`"
                )
            }
            print("https://\(name)\(EdgeSystem.hooks(ImageUpdatesSystem.token(in: design)).outside)")
        }
    }
}
