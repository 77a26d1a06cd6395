import ArgumentParser
import Estate
import FoundationEssentials
import Operations
import Planning
import Systems
import Workspace

struct UpdateCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "update",
        abstract: "List, apply, skip or roll back image updates.",
        discussion: """
            A third-party image changes only through an update or a new `image` line. These commands need no update
            policy. A service with `update: off` is never changed.

            EXAMPLES
              trivet update
              trivet update apply site_web
              trivet update skip site_web
              trivet update rollback blog_web --with-data
            """,
        subcommands: [List.self, Apply.self, Skip.self, Rollback.self, Hook.self],
        defaultSubcommand: List.self
    )

    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list",
            abstract: "List the newer versions of all images, and why updates are waiting.",
            discussion: """
                The command asks the registries, and needs no configuration. An image is `outdated` if its registry has a
                higher tag of the same form, such as 17-alpine for 16-alpine.

                EXAMPLES
                  trivet update list
                  trivet update list site --check
                """,
            aliases: ["ls"]
        )

        @OptionGroup var estate: EstateOption
        @Argument(help: "Include only this stack or service.", completion: .estate(.stacks, .services)) var name:
            String?
        @Flag(help: "Also check the images that were checked recently, and retry rejected logins.") var check = false
        @Flag(help: "Do the same as `trivet update apply`.") var now = false
        @Flag(name: [.customShort("y"), .long], help: "Skip the confirmation prompt.") var yes = false
        /// The console passes an ``UpdateStatus/approvalCode`` here in place of `--yes`.
        @Option(help: .hidden) var approval: String?
        @Option(help: "Choose the output format.") var format = OutputFormat.text

        func validate() throws {
            if now, name == nil { throw ValidationError("--now needs the name of a stack or a service") }
        }

        func run() async throws {
            let units = try await UpdateClient.with(estate.context(assumeYes: yes || approval != nil)) { client in
                var units: [UpdateStatus]
                if now {
                    units = try await client.units(name, checks: true)
                } else {
                    units = try await client.survey(name, acceptsRecent: !check)
                }
                if let approval { for unit in units { try unit.checkApproval(approval) } }
                for index in units.indices where now { units[index] = try await client.take(units[index]) }
                return units
            }
            try UpdateCommand.show(units, as: format)
        }
    }

    struct Apply: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "apply",
            abstract: "Update a stack or service to its newest image now, and wait for the result.",
            discussion: """
                The command ignores the update window, the waiting period and the estate's health. It asks for
                confirmation if the image was refused before or may harm data. The update continues if you interrupt it.

                EXAMPLES
                  trivet update apply site
                """
        )

        @OptionGroup var estate: EstateOption
        @Argument(help: "The stack or service to update.", completion: .estate(.stacks, .services)) var name: String
        @Flag(name: [.customShort("y"), .long], help: "Skip the confirmation prompt.") var yes = false
        @Option(help: "Choose the output format.") var format = OutputFormat.text

        func run() async throws {
            let units = try await UpdateClient.with(estate.context(assumeYes: yes)) { client in
                var units = try await client.units(name, checks: true)
                for index in units.indices { units[index] = try await client.take(units[index]) }
                return units
            }
            try UpdateCommand.show(units, as: format)
        }
    }

    private static func show(_ units: [UpdateStatus], as format: OutputFormat) throws {
        guard !units.isEmpty || format == .json else {
            return Terminal.say("No deployed service can be updated. Run `trivet apply`, or remove `update: off`.")
        }
        try Listing.print(units, as: format)
        let remarks = units.flatMap(\.remarks)
        if format == .text, !remarks.isEmpty { print("\n" + remarks.joined(separator: "\n")) }
    }

    struct Skip: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "skip",
            abstract: "Skip the pending image permanently. Later images are still used.",
            discussion: "EXAMPLES\n  trivet update skip site_web"
        )

        @OptionGroup var estate: EstateOption
        @Argument(help: "The service, such as site_web.", completion: .estate(.services)) var name: String

        func run() async throws {
            try await UpdateClient.with(estate.context()) { try await $0.skip(name) }
        }
    }

    struct Rollback: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "rollback",
            abstract: "Roll back to the previous image, and skip the newer one.",
            discussion: """
                With --with-data, Trivet also restores the stack's volumes and databases to their state before the
                update. It shows what was written since then, and asks for confirmation. The newer data is kept under
                another name.

                EXAMPLES
                  trivet update rollback site_web
                  trivet update rollback blog_web --with-data
                """,
            aliases: ["back"]
        )

        @OptionGroup var estate: EstateOption
        @Argument(help: "The service, such as site_web.", completion: .estate(.services)) var name: String
        @Flag(help: "Also roll back the stack's volumes and databases.") var withData = false
        @Flag(name: [.customShort("y"), .long], help: "Skip the confirmation prompt.") var yes = false

        func run() async throws {
            try await UpdateClient.with(estate.context(assumeYes: yes)) {
                try await $0.rollBack(name, withData: withData)
            }
        }
    }

    struct Hook: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "hook",
            abstract: "Print the webhook URL that a CI job or registry calls to announce a new image.",
            discussion: """
                A POST request to this URL makes Trivet check the registries immediately. The request body is ignored.
                The path works under every host name of the estate.

                EXAMPLES
                  trivet update hook
                """
        )

        @OptionGroup var estate: EstateOption

        func run() async throws {
            let design = try await estate.workspace().intent()
            guard design.estate.hasUpdates, let host = UpdateHookHost(design.estate)
            else {
                throw Failure(
                    .invalid,
                    "the estate has no update webhook",
                    next: "add a route, and a stack with `update: auto` or `update: notify`"
                )
            }
            if let warning = host.warning { Terminal.say("warning: \(warning)") }
            print("https://\(host.name)\(EdgeSystem.hooks(ImageUpdatesSystem.token(in: design)).outside)")
        }
    }
}
