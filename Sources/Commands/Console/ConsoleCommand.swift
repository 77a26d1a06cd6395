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

struct ConsoleCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "console",
        abstract: "Serve the web console on this machine, or manage the console's users.",
        discussion: """
            The command prints a login link, which works once and expires after two minutes. It prints a new link when a
            browser arrives without one. The console listens only on this machine, reaches the estate over your SSH
            connection, and runs until you stop the command.

            With `console: { name: … }` in the estate file, every host also serves the console, for phones and for
            people without SSH. They log in with a passkey, which they register through a link from --add.

            EXAMPLES
              trivet console
              trivet console --port 8000
              trivet console --add ann          invite Ann, who can restart and move services
              trivet console --add bob --read-only   invite Bob with read-only access
              trivet console --add eve --stack site  invite Eve, who sees and operates only the stack site
              trivet console --add bob --guest  invite Bob only to the routes whose `login` lists him
              trivet console --users
              trivet console --remove ann       revoke all of Ann's devices
              trivet console --rotate-key       replace the key that signs logins, after a host was stolen
            """
    )

    @OptionGroup var estate: EstateOption
    @Option(help: "Listen on this local port.") var port = LocalConsole.port
    @Option(help: ArgumentHelp("Print an invitation link for one device of this person.", valueName: "person")) var add:
        String?
    @Flag(name: [.customLong("read-only"), .long], help: "Grant read-only access. Requires --add.") var view = false
    @Flag(help: "Grant access only to routes with a login, and not to the console. Requires --add.") var guest = false
    @Option(
        name: .customLong("stack"),
        help: ArgumentHelp(
            "Limit the person to this stack, on all devices. Repeat it for several. Requires --add.",
            valueName: "stack"
        ),
        completion: .estate(.stacks)
    )
    var stacks: [String] = []
    @Option(help: ArgumentHelp("Revoke all devices of this person.", valueName: "person")) var remove: String?
    @Flag(name: [.customLong("users"), .long], help: "List the people who can log in to the console on the hosts.")
    var people = false
    @Flag(help: "Replace the key that signs logins. This ends all sessions and invitations, and keeps all passkeys.")
    var rotateKey = false
    @Flag(name: [.customShort("y"), .long], help: "Skip the confirmation prompt. Requires --rotate-key.") var yes =
        false
    @Option(help: .hidden) var socket: String?
    @Option(help: .hidden) var name: String?

    func validate() throws {
        guard (1...65535).contains(port) else { throw ValidationError("--port takes 1 to 65535") }
        guard [add != nil, remove != nil, people, rotateKey].filter(\.self).count < 2 else {
            throw ValidationError("use only one of --add, --remove, --users and --rotate-key")
        }
        if yes, !rotateKey { throw ValidationError("--yes requires --rotate-key") }
        if view, add == nil {
            throw ValidationError("--read-only requires --add, as in: trivet console --add bob --read-only")
        }
        if guest, add == nil {
            throw ValidationError("--guest requires --add, as in: trivet console --add bob --guest")
        }
        if guest, view { throw ValidationError("use only one of --guest and --read-only") }
        if !stacks.isEmpty, add == nil {
            throw ValidationError("--stack requires --add, as in: trivet console --add eve --stack site")
        }
        if guest, !stacks.isEmpty { throw ValidationError("use only one of --guest and --stack") }
        if let name = add ?? remove, !ConsoleUsers.isName(name) {
            throw ValidationError(
                "`\(name)` is not a valid name for a person: use letters, digits, - and _, such as ann-lee"
            )
        }
    }

    func run() async throws {
        // On a host, trivet-console.service passes --socket and serves the console behind Caddy.
        if let socket { return try await EdgeConsole.run(socket: socket, agent: ConsoleSystem.agentSocket, name: name) }
        if rotateKey { return try await LoginKeyRotation(estate.context(assumeYes: yes)).run() }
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
                next:
                    "check whether a console is already running, or choose another port: trivet console --port \(port < 65535 ? port + 1 : LocalConsole.port)"
            )
        }
    }
}

/// Supplies the local console with data over the operator's SSH connection.
private struct EstateSource: ConsoleSource {
    let view: EstateClient
    let workspace: Workspace

    func follow(_ hear: @escaping @Sendable (Snapshot) async -> Bool) async throws {
        let edge = try workspace.draft().edge
        let lab = LabStore().around(workspace.directory).flatMap { $0.system.kind == .prepared ? $0.network : nil }
        try await snapshots { snapshot in
            var snapshot = snapshot
            for route in snapshot.status.allRouteNames {
                snapshot.sites[route] = lab?.site(route) ?? RouteReport.site(route, in: edge)
            }
            return await hear(snapshot)
        }
    }

    func perform(_ words: [String], for visitor: Visitor, _ hear: @escaping @Sendable (String) -> Void) async throws
        -> Int32
    {
        try await Shell.follow(own(words)) { hear($0) }
    }

    func text(at target: String) async throws -> String {
        try await view.withAny(fallback: true) { try await $0.text(at: target) }
    }

    func withLogs(_ body: @escaping @Sendable (@escaping LogReader.Fetch) async throws -> Void) async throws {
        try await view.withLogs { fetch, _ in try await body(fetch) }
    }

    func command(_ words: [String]) -> Command? { own(words) }

    /// Streams snapshots of the estate over one SSH session, until the host is lost or the callback returns false.
    private func snapshots(_ hear: @escaping @Sendable (Snapshot) async -> Bool) async throws {
        try await view.withAny(fallback: true) { session in
            try await Snapshot.follow(
                ask: { try await session.text(at: $0) },
                // An isolated host sees only part of the estate, so query the other hosts too.
                whole: { $0.isPartial ? try await view.status() : $0 },
                hear: hear
            )
        }
    }

    private func own(_ words: [String]) -> Command {
        // `--estate` must come before `--`, after which everything is a positional argument.
        let verbs = words.prefix { !$0.hasPrefix("-") }
        let place = ["--estate", "\(workspace.directory)/\(workspace.file)"]
        return Command(OwnBinary.real, verbs + place + words.dropFirst(verbs.count))
    }
}
