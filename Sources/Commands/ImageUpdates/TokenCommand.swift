import ArgumentParser
import Estate
import Operations
import Systems
import Workspace

struct TokenCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "token",
        abstract: "Create, list or revoke the tokens with which a pipeline deploys a stack.",
        discussion: """
            A token belongs to one stack that has `update: token`. It can only switch that stack's services to another
            tag of the images that they already use, over HTTPS and without SSH.

            EXAMPLES
              trivet token create site
              trivet token list
              trivet token revoke site
            """,
        subcommands: [Create.self, List.self, Revoke.self],
        defaultSubcommand: List.self
    )

    struct Create: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "create",
            abstract: "Create a token for a stack, and print it once.",
            discussion: """
                The hosts store only the token's hash. An image that a token deploys can read the stack's secrets and data.

                EXAMPLES
                  trivet token create site
                  trivet token create site --name gitlab
                """
        )

        struct Created: Codable { var name, stack, token, url: String }

        @OptionGroup var estate: EstateOption
        @Argument(help: "The stack that the token may deploy.", completion: .estate(.stacks)) var stack: String
        @Option(help: "Name the token in lists and events. Defaults to the stack's name.") var name: String?
        @Option(help: "Choose the output format.") var format = OutputFormat.text

        func run() async throws {
            let context = try estate.context()
            let issued = try IssuedToken(name: name, stack: stack, of: context.workspace.estate())
            try await UpdateClient.with(context) { try await $0.register(issued) }
            if let warning = issued.warning { Terminal.say("warning: \(warning)") }
            let secret = issued.secret.reveal()
            guard format == .text else {
                return try Listing.json(Created(name: issued.name, stack: stack, token: secret, url: issued.url))
            }
            print(secret)
            Terminal.say(
                #"""

                The token is not shown again. Store it as the pipeline's secret TRIVET_TOKEN, and deploy with:

                  curl --http1.1 --fail-with-body --no-buffer -sS --retry 5 --retry-delay 3 --retry-all-errors \
                    --location --max-redirs 0 --connect-timeout 10 --speed-time 30 \
                    --header "Authorization: Bearer $TRIVET_TOKEN" \
                    --data "image=$IMAGE:$TAG" --data "id=$JOB_ID" \#(issued.url)
                """#
            )
        }
    }

    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list",
            abstract: "List the tokens, and when each last requested a release.",
            discussion: "EXAMPLES\n  trivet token list",
            aliases: ["ls"]
        )

        @OptionGroup var estate: EstateOption
        @Option(help: "Choose the output format.") var format = OutputFormat.text

        func run() async throws {
            let tokens = try await UpdateClient.with(estate.context()) { try await $0.tokens() }
            if tokens.isEmpty, format == .text { Terminal.say("The estate has no tokens. See `trivet token --help`.") }
            try Listing.print(tokens, as: format)
        }
    }

    struct Revoke: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "revoke",
            abstract: "Revoke a token on all hosts at once.",
            discussion: "EXAMPLES\n  trivet token revoke site"
        )

        @OptionGroup var estate: EstateOption
        @Argument(help: "The token's name, as `trivet token list` shows it.") var name: String

        func run() async throws {
            try await UpdateClient.with(estate.context()) { try await $0.revoke(token: name) }
        }
    }
}

extension DeployToken: Listable {
    static let columns = ["NAME", "STACK", "CREATED", "BY", "LAST USED"]

    var cells: [String] {
        [
            name, stack, LocalTime.text(created), Terminal.visible(creator),
            lastUsed.map { LocalTime.text($0) } ?? "never",
        ]
    }
}
