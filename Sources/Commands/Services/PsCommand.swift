import ArgumentParser
import EngineTypes
import Escaping
import Estate
import FoundationEssentials
import Operations
import Systems

/// `trivet ps`
struct PsCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "ps",
        abstract: "Single containers on all hosts.",
        discussion: """
            Where nothing runs it says why. Published ports are in the JSON.

            EXAMPLES
              trivet ps
              trivet ps site blog_web            of a stack and a service
              trivet ps kestrel                  on one host
              trivet ps site_web --all           ended ones too
              trivet ps --format json
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(
        help: "Stacks, services, hosts or containers; all when none is named.",
        completion: .estate(.services, .stacks, .hosts)
    )
    var names: [String] = []
    @Flag(name: [.customShort("a"), .long], help: "Ended containers too.") var all = false
    @Option(help: "How to print it: text or json.") var format = OutputFormat.text

    func run() async throws {
        let found = try await EstateClient(try estate.context()).ask { inventory, _ in inventory }
        try found.check(names)
        let rows = found.containers.filter { row in
            (all || row.state == .running) && (names.isEmpty || names.contains(where: row.matches))
        }
        try Listing.print(rows, as: format)
        TerminalDialogue().reportSilent(found.missing)
        let troubles = found.troubles(of: names)
        try troubles.explain(isEmpty: rows.isEmpty, to: TerminalDialogue())
        if rows.isEmpty, troubles.isEmpty, found.missing.isEmpty {
            Terminal.say(all ? "no host has such a container" : "nothing runs; `trivet ps --all` lists what has ended")
        }
    }
}

extension ContainerStatus: Listable {
    static let columns = ["HOST", "CONTAINER", "ID", "IMAGE", "STATE", "SINCE"]
    var cells: [String] {
        let age = since.map { Age.text(max(0, Int(Date.now.timeIntervalSince($0)))) } ?? ""
        return [host, shortName, String(id.prefix(12)), shortImage, health?.name ?? state.name, age]
    }

    /// Without its registry and its digest.
    private var shortImage: String {
        let name = image.bytes(before: "@")
        let registry = name.bytes(before: "/")
        let isRegistry =
            registry.count < name.count && (registry.contains { ".:".contains($0) } || registry == "localhost")
        return isRegistry ? name.trimmingBytePrefix("\(registry)/") : name
    }
}
