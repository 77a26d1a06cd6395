import ArgumentParser
import FoundationEssentials
import Hosts
import Operations
import Trust
import Workspace

struct OperatorCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "operator",
        abstract: "Add, list or remove the people who may change the estate.",
        discussion: """
            An operator has root access to all hosts, and can read all secrets. Somebody who only releases images needs
            `trivet token` instead, and somebody who only watches needs `trivet console --add`.

            EXAMPLES
              trivet operator key          print your keys for an operator to add
              trivet operator list
              trivet operator remove ann
            """,
        subcommands: [Key.self, Add.self, List.self, Remove.self],
        defaultSubcommand: List.self
    )

    struct Key: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "key",
            abstract: "Print the command with which an operator admits your public keys.",
            discussion: """
                The command creates your key to the secrets if you have none. It needs no estate. The file of the SSH
                key can have at most \(InputLimit.sshKey.amount).

                EXAMPLES
                  trivet operator key
                  trivet operator key ann --ssh-key ~/.ssh/work.pub
                """
        )

        @Argument(help: "Your name in the estate. Defaults to your user name.") var name: String?
        @Option(
            help: ArgumentHelp("Use this public SSH key instead of the first one found.", valueName: "file"),
            completion: .file()
        )
        var sshKey: String?

        func run() async throws {
            let user = name ?? ProcessInfo.processInfo.environment["USER"] ?? "NAME"
            print(try await OperatorIntroduction.command(name: user, sshKey: sshKey))
            Terminal.say(
                "Send this line to an operator, with the IP address from which you will connect. It has no secret."
            )
        }
    }

    struct Add: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "add",
            abstract: "Give a person access to all hosts and secrets.",
            discussion: """
                The command adds the SSH key to every host, encrypts the secrets for the age key, and records both in
                recipients.txt. After you add or reinstall a host, run it again with only the name. The file of the SSH
                key can have at most \(InputLimit.sshKey.amount).

                EXAMPLES
                  trivet operator add ann --age-key age1… --ssh-key ann.pub --from 198.51.100.7
                  trivet operator add ann
                """
        )

        @OptionGroup var estate: EstateOption
        @Argument(help: "The person's name.") var name: String
        @Option(help: ArgumentHelp("Encrypt the secrets for this public key.", valueName: "key")) var ageKey: String?
        @Option(
            help: ArgumentHelp("Admit this public SSH key, given as text or as a file.", valueName: "key"),
            completion: .file()
        )
        var sshKey: String?
        @Option(
            name: .customLong("from"),
            help: ArgumentHelp(
                "Add this address to network.admin, and apply the firewall. Can be repeated.",
                valueName: "address"
            )
        )
        var addresses: [String] = []
        @Flag(name: [.customShort("y"), .long], help: "Skip the confirmation prompt.") var yes = false

        func run() async throws {
            let context = try estate.context(assumeYes: yes)
            try await OperatorAdmission(context, name: name, ageKey: ageKey, sshKey: sshKey, addresses: addresses).run()
        }
    }

    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list",
            abstract: "List the keys for which the secrets are encrypted.",
            discussion: "EXAMPLES\n  trivet operator list",
            aliases: ["ls"]
        )

        @OptionGroup var estate: EstateOption
        @Option(help: "Choose the output format.") var format = OutputFormat.text

        func run() async throws {
            let operators = try estate.workspace().store.recipients.operators
            if operators.isEmpty, format == .text {
                Terminal.say("The estate has one operator. See `trivet operator --help`.")
            }
            try Listing.print(operators, as: format)
        }
    }

    struct Remove: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "remove",
            abstract: "End a person's access, and list the keys and secrets to rotate.",
            discussion: """
                The command removes the SSH key from every host, ends its open sessions, and encrypts the secrets without
                the age key. All hosts must be reachable. The file of the SSH key can have at most
                \(InputLimit.sshKey.amount).

                EXAMPLES
                  trivet operator remove ann
                """,
            aliases: ["rm"]
        )

        @OptionGroup var estate: EstateOption
        @Argument(help: "The person's name or age key, as `trivet operator list` shows it.") var name: String
        @Option(
            help: ArgumentHelp("Remove this public SSH key, if recipients.txt records none.", valueName: "key"),
            completion: .file()
        )
        var sshKey: String?
        @Flag(name: [.customShort("y"), .long], help: "Skip the confirmation prompt.") var yes = false

        func run() async throws {
            try await OperatorRemoval(estate.context(assumeYes: yes), name: name, sshKey: sshKey).run()
        }
    }
}

extension Recipients.Operator: Listable {
    static let columns = ["NAME", "AGE KEY", "SSH KEY"]

    var cells: [String] {
        [name ?? "-", ageKey, sshKey.map { "…\($0.suffix(16))" } ?? "-"].map { Terminal.visible($0) }
    }
}
