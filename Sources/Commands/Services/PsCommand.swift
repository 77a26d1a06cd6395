import ArgumentParser
import EngineTypes
import Escaping
import Estate
import FoundationEssentials
import Operations
import Systems

struct PsCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "ps",
        abstract: "List containers on all hosts.",
        discussion: """
            If there is nothing to list because tasks cannot start, the command explains why and exits with code 1. The
            JSON output also includes published ports.

            EXAMPLES
              trivet ps
              trivet ps site blog_web            a stack and a service
              trivet ps kestrel                  one host
              trivet ps site_web --all           include stopped containers
              trivet ps --format json
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(
        help: "Stacks, services, replicas, hosts or containers. Defaults to all.",
        completion: .estate(.services, .stacks, .hosts)
    )
    var names: [String] = []
    @Flag(name: [.customShort("a"), .long], help: "Include stopped containers.") var all = false
    @Option(help: "Choose the output format.") var format = OutputFormat.text

    func run() async throws {
        let found = try await EstateClient(try estate.context()).ask { inventory, _ in inventory }
        try found.check(names)
        let rows = found.containers.filter { row in
            (all || row.state == .running) && (names.isEmpty || names.contains(where: row.matches))
        }
        try Listing.print(rows, as: format)
        TerminalDialogue().reportUnresponsive(found.missing)
        let troubles = found.troubles(of: names)
        try troubles.explain(isEmpty: rows.isEmpty, to: TerminalDialogue())
        if rows.isEmpty, troubles.isEmpty, found.missing.isEmpty {
            Terminal.say(
                all
                    ? "no host has such a container"
                    : "no containers are running; `trivet ps --all` also lists stopped ones"
            )
        }
    }
}

extension ContainerStatus: Listable {
    static let columns = ["HOST", "CONTAINER", "ID", "IMAGE", "STATE", "SINCE"]
    var cells: [String] {
        let age = since.map { Age.text(max(0, Int(Date.now.timeIntervalSince($0)))) } ?? ""
        return [host, shortName, String(id.prefix(12)), shortImage, health?.name ?? state.name, age]
    }

    /// The image's name without its registry and digest.
    private var shortImage: String {
        let name = image.bytes(before: "@")
        let registry = name.bytes(before: "/")
        let isRegistry =
            registry.count < name.count && (registry.contains { ".:".contains($0) } || registry == "localhost")
        return isRegistry ? name.trimmingBytePrefix("\(registry)/") : name
    }
}
