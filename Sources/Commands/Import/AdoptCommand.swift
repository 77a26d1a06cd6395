internal import ArgumentParser
internal import Escaping
internal import Estate
internal import Hosts
internal import Import
internal import Planning
internal import Trust

/// `trivet adopt`
struct AdoptCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "adopt",
        abstract: "Read an old server, and make stacks of what runs there.",
        discussion: """
            Reads containers, Compose projects, a Swarm's stacks, sites of Apache and nginx, databases and cron, and changes nothing there.
            Writes stacks, databases, jobs and secrets into the estate, and MOVING.md with what you must decide. Stacks that it has made
            before stay as they are.

            EXAMPLES
              trivet adopt root@old.example
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The old server, as USER@HOST[:PORT]: root, or a user with sudo.") var login: String
    @Option(help: "How to print it: text or json.") var format = OutputFormat.text

    func run() async throws {
        let workspace = try estate.workspace()
        _ = try await workspace.intent()
        let link = try await OldLink(login, workspace)
        Terminal.say("reading \(login), and the sizes of its directories")
        let adoption = try await Adoption(
            link.read("everything"),
            login: login,
            estate: link.estate,
            text: workspace.text(),
            source: workspace.files,
            secrets: workspace.store.load()
        )
        try await write(adoption, into: workspace)
        try Listing.print(adoption.entries, as: format)
        Terminal.say("next: read MOVING.md, `trivet apply`, then `trivet move NAME` for each")
    }

    /// The estate file comes last: until then the same command can be run again.
    private func write(_ adoption: Adoption, into workspace: Workspace) async throws {
        let stacks = ConfinedDirectory(workspace.absolute("stacks"))
        for (path, text) in adoption.files { try stacks.write(text, to: Paths.rest(of: path, behind: "stacks")) }
        if !adoption.secrets.isEmpty {
            try await workspace.store.update { $0.merge(adoption.secrets) { old, _ in old } }
        }
        try ConfinedDirectory(workspace.directory).write(adoption.report, to: "MOVING.md")
        try workspace.write(adoption.estateText)
    }
}

extension Adoption.Entry: Listable {
    static let columns = ["APPLICATION", "ROUTES", "DATA", "OUTAGE", "STATE"]

    var cells: [String] {
        [
            name, routes.joined(separator: ", "), ByteCount.text(bytes), Age.text(outage),
            obstacles.first.map { "not added: \($0)" }
                ?? (decisions.isEmpty ? "ready" : "\(decisions.count) to decide"),
        ]
    }
}
