import ArgumentParser
import Estate
import Hosts
import Operations
import Planning
import Platform
import Systems
import Trust

/// `trivet server`
struct ServerCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "server",
        abstract: "The estate's servers at its cloud: list them, delete one, prepare an image.",
        discussion: """
            `trivet apply` orders the servers of hosts with `server:`, and never deletes one.

            EXAMPLES
              trivet server list
              trivet server image
            """,
        subcommands: [List.self, Delete.self, Image.self],
        defaultSubcommand: List.self
    )

    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "The servers, and what they cost.",
            discussion: "EXAMPLES\n  trivet server list --format json"
        )

        @OptionGroup var estate: EstateOption
        @Option(help: "How to print it: text or json.") var format = OutputFormat.text

        func run() async throws {
            let account = try await ServerAccount(estate.context())
            let servers = try await account.servers().filter(\.isOwn).sorted { $0.name < $1.name }
            for address in try await account.spareAddresses() { Terminal.say("note: \(address.note)") }
            guard !servers.isEmpty || format == .json else {
                return Terminal.say("The estate has no servers yet: `trivet apply` orders them.")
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
            print("\nTogether \(catalogue.text(prices.reduce(0, +))) a month, at today's prices.")
            for lack in Set(
                servers.compactMap { catalogue.lack(of: $0.type, at: $0.location) }.map { lack in
                    "\(lack.what); for the next server \(lack.next)"
                }
            ).sorted() { print(lack) }
            for note in Set(servers.compactMap { catalogue.retirementNote(of: $0.type, at: $0.location) }).sorted() {
                print(note)
            }
        }
    }

    struct Delete: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Delete a server that the estate does not need any more, with its volumes.",
            discussion: """
                It was replaced, or its host has left the estate file, the Swarm and Ceph. You type its name.
                It also deletes a public address of the estate that no server has.

                EXAMPLES
                  trivet server delete heron
                """
        )

        @OptionGroup var estate: EstateOption
        @Argument(help: "The server's name, that of its former host, or a public address without a server.") var name:
            String
        @Option(help: ArgumentHelp("The name once more, in the place of the question.", valueName: "name")) var confirm:
            String?

        func run() async throws {
            try await ServerAccount(estate.context()).delete(named: name, confirm: confirm)
        }
    }

    struct Image: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Make a snapshot with the engines' packages; later servers begin from it.",
            discussion: "It has no machine ID, no keys and nothing of the estate.\n\nEXAMPLES\n  trivet server image"
        )

        @OptionGroup var estate: EstateOption
        @Flag(name: [.customShort("y"), .long], help: "Do not ask.") var yes = false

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
