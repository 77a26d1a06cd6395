import ArgumentParser
import Estate
import Hosts
import Operations
import Planning
import Platform
import Systems
import Trust

struct ServerCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "server",
        abstract: "List and delete the estate's cloud servers, or prepare a server image.",
        discussion: """
            `trivet apply` provisions a server for each host with `server:`. It never deletes one. This command deals
            with the provider's account. To drain, reboot or enter a server, use `trivet host`.

            EXAMPLES
              trivet server list
              trivet server image
            """,
        subcommands: [List.self, Delete.self, Image.self],
        defaultSubcommand: List.self
    )

    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list",
            abstract: "List the estate's cloud servers and their monthly cost.",
            discussion: "EXAMPLES\n  trivet server list --format json",
            aliases: ["ls"]
        )

        @OptionGroup var estate: EstateOption
        @Option(help: "Choose the output format.") var format = OutputFormat.text

        func run() async throws {
            let account = try await ServerAccount(estate.context())
            let servers = try await account.servers().filter(\.isOwn).sorted { $0.name < $1.name }
            for address in try await account.spareAddresses() { Terminal.say("note: \(address.note)") }
            guard !servers.isEmpty || format == .json else {
                return Terminal.say("The estate has no servers yet. Run `trivet apply` to provision them.")
            }
            try Listing.print(servers, as: format)
            guard format == .text else { return }
            let catalogue = try await account.cloud.catalogue()
            let prices = servers.map {
                catalogue.price(
                    of: catalogue.offer($0.type, at: $0.location),
                    gigabytes: $0.volumes.map(\.gigabytes).reduce(0, +)
                )
            }
            print("\nTotal: \(catalogue.text(prices.reduce(0, +))) a month, at today's prices.")
            for lack in Set(
                servers.compactMap { catalogue.lack(of: $0.type, at: $0.location) }.map { lack in
                    "\(lack.what); for the next server, \(lack.next)"
                }
            ).sorted() { print(lack) }
            for note in Set(servers.compactMap { catalogue.retirementNote(of: $0.type, at: $0.location) }).sorted() {
                print(note)
            }
        }
    }

    struct Delete: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "delete",
            abstract: "Delete a server that the estate does not need any more, with its volumes.",
            discussion: """
                You can delete a server after it was replaced, or after its host was removed from the estate file, the
                Swarm and Ceph. You confirm by typing its name.

                The command can also delete a public address of the estate that is not assigned to a server.

                EXAMPLES
                  trivet server delete heron
                """,
            aliases: ["rm"]
        )

        @OptionGroup var estate: EstateOption
        @Argument(help: "The name of the server or its former host, or an unassigned public address.") var name: String
        @Option(help: ArgumentHelp("Repeat the name to skip the confirmation prompt.", valueName: "name")) var confirm:
            String?

        func run() async throws {
            try await ServerAccount(estate.context()).delete(named: name, confirm: confirm)
        }
    }

    struct Image: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "image",
            abstract: "Create a snapshot with Docker and the other engines preinstalled, for new servers.",
            discussion: "The snapshot contains no machine ID, keys or estate data.\n\nEXAMPLES\n  trivet server image"
        )

        @OptionGroup var estate: EstateOption
        @Flag(name: [.customShort("y"), .long], help: "Skip the confirmation prompt.") var yes = false

        func run() async throws {
            try await ServerAccount(estate.context(assumeYes: yes)).makeImage()
        }
    }
}

extension CloudServer: Listable {
    static let columns = ["SERVER", "HOST", "STATE", "TYPE", "LOCATION", "PUBLIC", "PRIVATE", "VOLUMES"]

    var cells: [String] {
        [
            name, host ?? "-", state, type, location, address ?? "-", privateAddress ?? "-",
            volumes.map { "\($0.gigabytes) GB" }.joined(separator: ", "),
        ]
    }
}
