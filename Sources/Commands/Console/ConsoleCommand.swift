import AgentAPI
import ArgumentParser
import Console
import Estate
import Hosts
import Lab
import Operations
import Planning
import Platform
import Systems
import Workspace

/// `trivet console`
struct ConsoleCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "console",
        abstract: "The estate in your browser, for as long as this runs.",
        discussion: """
            Prints a link that lets one browser in, once, within two minutes; without it the console prints a new one here. The pages are served on this
            machine alone, and reach the estate over your own SSH.

            With `console: { name: … }` in the estate file every host serves it too, for phones and for people without SSH: a link that --add prints
            makes a device's finger, face or code the way in.

            EXAMPLES
              trivet console
              trivet console --port 8000
              trivet console --add ann          a link for a device of Ann's, who may restart and move services
              trivet console --add bob --view   Bob may only look
              trivet console --people
              trivet console --remove ann       none of her devices gets in any more
            """
    )

    @OptionGroup var estate: EstateOption
    @Option(help: "The port on this machine.") var port = LocalConsole.port
    @Option(help: ArgumentHelp("Print a link that lets in a device of this person.", valueName: "person")) var add:
        String?
    @Flag(help: "With --add: to look, not to change.") var view = false
    @Option(help: ArgumentHelp("Let in none of this person's devices any more.", valueName: "person")) var remove:
        String?
    @Flag(help: "List who may open the console of the hosts.") var people = false
    @Option(help: .hidden) var socket: String?
    @Option(help: .hidden) var name: String?

    func validate() throws {
        guard (1...65535).contains(port) else { throw ValidationError("--port takes 1 to 65535") }
        guard [add != nil, remove != nil, people].filter(\.self).count < 2 else {
            throw ValidationError("--add, --remove and --people go one at a time")
        }
        if view, add == nil { throw ValidationError("--view belongs to --add, as in: trivet console --add bob --view") }
        if let name = add ?? remove, !ConsolePeople.isName(name) {
            throw ValidationError(
                "`\(name)` cannot be a person's name here: write letters, digits, - and _, such as ann-lee"
            )
        }
    }

    func run() async throws {
        // On a host, behind the edge: trivet-console.service.
        if let socket { return try await EdgeConsole.run(socket: socket, agent: ConsoleSystem.agentSocket, name: name) }
        let agents = EstateClient(try estate.context())
        if add != nil || remove != nil || people { return try await ConsoleAccess(agents: agents).perform(self) }
        let source = EstateSource(view: agents, workspace: agents.workspace)
        do {
            try await LocalConsole.run(source: source, port: port) { link in Terminal.say("open \(link)") }
        } catch {
            throw Failure(
                .failed,
                "the console cannot use port \(port)",
                words: "\(error)",
                next: "is it open already? else: trivet console --port \(port < 65535 ? port + 1 : LocalConsole.port)"
            )
        }
    }
}

/// The estate over the operator's SSH.
private struct EstateSource: ConsoleSource {
    let view: EstateClient
    let workspace: Workspace

    func follow(_ hear: @escaping @Sendable (Snapshot) async -> Bool) async throws {
        let edge = try workspace.draft().edge
        let lab = LabStore().around(workspace.directory).flatMap { $0.system.kind == .prepared ? $0.network : nil }
        try await snapshots { snapshot in
            var snapshot = snapshot
            for route in snapshot.status.routes {
                snapshot.sites[route.host] = lab?.site(route.host) ?? RouteReport.site(route.host, in: edge)
            }
            return await hear(snapshot)
        }
    }

    func perform(_ words: [String], for visitor: Visitor, _ hear: @escaping @Sendable (String) -> Void) async throws
        -> Int32
    {
        try await Shell.follow(own(words)) { hear($0) }
    }

    func log(_ target: String, _ hear: @escaping @Sendable (LogEntry) async -> Void) async throws {
        // Half a log from one host is not continued by another.
        try await view.withAny(fallback: false) { try await LogReader.live(target, $0.log, hear) }
    }

    func command(_ words: [String]) -> Command? { own(words) }

    /// All that the console shows, again and again over one session, until its host goes or nobody listens any more.
    private func snapshots(_ hear: @escaping @Sendable (Snapshot) async -> Bool) async throws {
        try await view.withAny(fallback: true) { session in
            try await Snapshot.follow(
                ask: { try await session.text(at: $0) },
                // A host that is cut off knows the least.
                whole: { $0.isPartial ? try await view.status() : $0 },
                hear: hear
            )
        }
    }

    private func own(_ words: [String]) -> Command {
        // Every command takes the estate; behind `--` stand names.
        let verbs = words.prefix { !$0.hasPrefix("-") }
        let place = ["--estate", "\(workspace.directory)/\(workspace.file)"]
        return Command(OwnBinary.real, verbs + place + words.dropFirst(verbs.count))
    }
}
