internal import ArgumentParser
internal import Estate
internal import Hosts
internal import Planning
internal import Platform
internal import Systems
internal import Trust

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

    private static func account(_ option: EstateOption) async throws -> ServerAccount {
        let workspace = try option.workspace()
        return try ServerAccount(workspace, secrets: await workspace.store.load())
    }

    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "The servers, and what they cost.",
            discussion: "EXAMPLES\n  trivet server list --format json"
        )

        @OptionGroup var estate: EstateOption
        @Option(help: "How to print it: text or json.") var format = OutputFormat.text

        func run() async throws {
            let account = try await account(estate)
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
                servers.compactMap { catalogue.lack(of: $0.type, at: $0.location) }.map {
                    "\($0); for the next server \($1)"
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
            let account = try await account(estate)
            if let address = try await account.spareAddresses().first(where: { $0.address == name }) {
                Terminal.say("  - the public address \(name): somebody else may get it")
                try requireConfirmation()
                try await account.cloud.delete(address)
                return Terminal.say("\(name) is deleted.")
            }
            let all = try await account.servers().filter(\.isOwn)
            guard let server = all.first(where: { $0.name == name || $0.host == name }) else {
                throw Failure.unknown(
                    "the estate has no server",
                    [name],
                    among: all.map(\.name),
                    listing: "trivet server list"
                )
            }
            if let need = try await need(of: server, account) {
                throw Failure(
                    .refused,
                    "the estate still needs \(server.name): \(need)",
                    next: "take its host out of the estate file, `trivet apply`, and wait until `trivet status` is well"
                )
            }
            Terminal.say(
                "  - \(server.name), with its disk, \(server.volumes.count) volume(s) and its public address: all on them is lost for good"
            )
            try requireConfirmation()
            try await account.delete(server)
            Terminal.say("\(server.name) is deleted.")
        }

        private func requireConfirmation() throws {
            let typed =
                confirm ?? (Terminal.isInteractive ? Terminal.ask("Type its name, \(name), to delete it:") : nil)
            guard typed != name else { return }
            throw Failure(
                .declined,
                "nothing was deleted",
                next: Terminal.isInteractive ? nil : "add --confirm \(name)"
            )
        }

        private func need(of server: CloudServer, _ account: ServerAccount) async throws -> String? {
            let isIt = { (host: Host) in
                host.name == server.host || host.address == server.privateAddress
                    || "\(host.ssh)".hasSuffix("@\(server.address ?? "")")
            }
            if let host = account.estate.hosts.first(where: isIt) { return "it is the host \(host.name)" }
            guard server.entered != nil, !server.name.hasPrefix("image.of.") else { return nil }
            let status = try await EstateView(workspace: account.workspace).status()
            let members = status.hosts.map(\.address) + status.hosts.compactMap(\.swarm).flatMap(\.nodes).map(\.address)
            if members.contains(where: { $0 == server.privateAddress }) { return "the hosts still count on it" }
            if let refusal = status.storage?.refusal { return refusal }
            guard status.storage?.isCeph == true else { return nil }
            let report = try await EstateView(workspace: account.workspace).get(
                "/v1/estate/storage",
                as: StorageReport.self,
                within: 30
            )
            return report.disks.contains { $0.host == server.host } ? "Ceph still has its disks" : nil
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
            let account = try await account(estate)
            let (order, words) = try ServerPlan.imageOrder(
                account.estate,
                account.spec,
                await account.cloud.catalogue()
            )
            func find() async throws -> CloudServer? {
                try await account.servers().first { $0.isOwn && $0.name == order.name }
            }
            Terminal.say("  + \(words)\n  - the server \(order.name), afterwards")
            try Terminal.agree("Make the image?", otherwise: "nothing was ordered", isSaid: yes)
            // An earlier run may have removed its keys already.
            if let old = try await find() { try await account.delete(old) }
            try await account.provide([order])
            guard let server = try await find() else {
                throw Failure(.failed, "\(order.name) is gone", next: "run the same command again")
            }
            let script = ServersSystem.preparingImage(AllSystems.packages(for: account.spec.release))
            try await LongScript.follow(
                account.command(on: server, script),
                "installing the packages",
                next: "run the same command again, or `trivet server delete \(order.name)`"
            )
            Terminal.say("making the snapshot")
            try await account.cloud.snapshot(server)
            try await account.delete(server)
            Terminal.say("New servers begin from this image.")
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
