import Escaping
import Estate
import Hosts
import Import
import Planning
import Synchronization
import Systems
import Workspace

/// An old server, as the operator reaches it and as the estate's first host does.
package struct OldLink: Workflow {
    package let context: OperationContext
    let estate: Estate
    let login: String
    /// The stack, or another name for a database alone.
    var app = "all"
    var plan = MovePlan()
    var isBack = false
    var timeout = 120
    /// What the operator's SSH makes of the login.
    private var settings: [String: String] = [:]

    init(_ login: String, _ context: OperationContext) async throws {
        self.login = login
        self.context = context
        estate = try context.workspace.estate()
        let found = try await programs.run(
            Command(
                "ssh",
                workspace.connector.configurationArguments + ["-G", "--", "ssh://\(login)"]
            )
        )
        guard found.succeeded else {
            throw Failure(
                .invalid,
                "`\(login)` is not a valid SSH login",
                next: "write root@old.example, or with a port root@old.example:2222"
            )
        }
        for line in found.lines {
            settings[String(line.prefix { $0 != " " })] = String(line.drop { $0 != " " }.dropFirst())
        }
    }

    /// As root there.
    @discardableResult
    func run(_ script: String, input: String? = nil) async throws -> String {
        var command = workspace.connector.command(
            login: "ssh://\(login)",
            script: "exec \(settings["user"] == "root" ? "" : "sudo -n ")sh -c \(Quote.shell(script))"
        )
        command.input = input
        command.timeout = 86_400
        let result = try await programs.run(command)
        guard !result.succeeded else { return result.output }
        throw Failure(
            result.status == 255 ? .unreachable : .refused,
            "\(login) \(result.status == 255 ? "cannot be reached" : "refuses it")",
            words: Failure.tail(result.errors),
            next:
                "`\(pasteableLogin)` must work without a question, as root or with sudo; then run the same command again"
        )
    }

    /// `ssh` takes a port only in a URL.
    private var pasteableLogin: String {
        let destination = login.contains(":") ? "ssh://\(login)" : login
        return Command("ssh", workspace.connector.configurationArguments + [destination]).description
    }

    func read(_ function: String) async throws -> OldServer {
        guard let old = OldServer(try await run(MovePlan.reading(function))) else {
            throw Failure(.failed, "\(login) was not read to the end", next: "run the same command again")
        }
        return old
    }

    /// Checks its databases, asks for what the old server has to suffer first, and lets the estate's first host in.
    ///
    /// - Parameter warns: whether a database is about to follow, so that the question must say what that allows.
    func open(warns: Bool = true) async throws {
        let host = estate.hosts[0].name
        try await restrictEarlierLinks()
        var changes =
            try await run("grep -s ' trivet-moving$' .ssh/authorized_keys || true").isEmpty
            ? ["+ \(login): a key by which \(host) is root there, until `trivet move --finish`"] : []
        if !plan.databases.isEmpty, !isBack {
            let databases = try await read("only_databases").databases
            try check(databases)
            if !databases.logsChanges {
                changes.append("↻ \(login): MariaDB restarts once, for its binary log; all that use it wait meanwhile")
            }
        }
        let warnings = warns ? plan.databases.map(trustWarning) : []
        for change in changes + warnings { say("  \(change)") }
        try dialogue.agree(
            "Prepare the old server?",
            otherwise: "nothing was changed",
            unless: changes.isEmpty && (warnings.isEmpty || !dialogue.isInteractive)
        )
        let key = try await perform("key", isQuiet: true).last ?? ""
        let file = "/etc/trivet-moving/\(app).sh"
        let script = plan.oldScript(of: app, names: estate.stack(named: app)?.routes.map(\.hostName) ?? [])
        let keys = try await run(
            "mkdir -p -m 700 /etc/trivet-moving && cat > \(file).$$ && mv \(file).$$ \(file) && sh \(file) admit \(Quote.shell(key))",
            input: script
        )
        try await perform("link", settings["user"] ?? "", settings["hostname"] ?? "", settings["port"] ?? "22", keys)
    }

    /// Warns of the routes that the edge does not serve to an old server.
    var unforwardedNames: [String] {
        let closed = estate.edge.internalNames + (estate.edge.cloudflare?.protected.map(\.hostName) ?? [])
        return (estate.stack(named: app)?.routes.map(\.hostName) ?? []).filter(closed.contains).map {
            "\($0) is not public here, so the old server cannot forward its visitors: change the DNS right after the move"
        }
    }

    /// MariaDB cannot limit either end of a replication to one database.
    private func trustWarning(for database: String) -> String {
        guard !isBack else { return "! While it follows, root at \(login) can read the changes of all databases here." }
        return "! Following \(database) trusts root at \(login): MariaDB applies its changes here with all rights. "
            + "If that server may be compromised, use `trivet db load \(database)` instead."
    }

    /// Comes before any contact with the old server, which could keep an unsafe link by refusing.
    func restrictEarlierLinks() async throws {
        let restriction = OldServerLinks.restriction(in: estate)
        var command = workspace.connector.command(for: estate.hosts[0], script: "exec \(restriction)")
        command.timeout = restriction.timeout
        let result = try await programs.run(command)
        for server in result.lines {
            say("The link to \(server) was unsafe and is being restricted: \(OldServerLinks.consequences).")
        }
        guard !result.succeeded else { return }
        throw Failure(
            result.status == 255 ? .unreachable : .refused,
            "the links to old servers could not be checked and restricted",
            host: estate.hosts[0].name,
            words: Failure.tail(result.errors),
            next: "`trivet apply`, then run the same command again"
        )
    }

    private func check(_ databases: OldDatabases) throws {
        for name in plan.databases {
            guard databases.version?.contains("MariaDB") == true, databases.sizes[name] != nil else {
                throw Failure(
                    .refused,
                    "\(login) has no MariaDB with the database \(name)",
                    next:
                        "from MySQL: stop the application, `trivet db load \(name) --from …`, and take the database out of its \(MovePlan.file)"
                )
            }
            let faults = databases.findings(of: [name]).filter { $0.statement != nil }.map {
                "\($0.object): \($0.problem)"
            }
            guard faults.isEmpty else {
                throw Failure(
                    .refused,
                    "the database \(name) cannot move as it is",
                    words: faults.joined(separator: "\n"),
                    next: "trivet db check \(login):\(name) --fix"
                )
            }
        }
    }

    /// A step on the estate's first host, whose lines are shown as they come.
    @discardableResult
    func perform(_ words: String..., isQuiet: Bool = false) async throws -> [String] {
        let old = MovePlan.OldHost(
            name: (settings["hostname"] ?? "").filter { $0.isLetter || $0.isNumber || ".-".contains($0) },
            isRoot: settings["user"] == "root"
        )
        let script = Mutex<[UInt8]?>(
            Array(
                "{\n\(plan.hostScript(words, of: app, in: estate, old: old, isBack: isBack, timeout: timeout))\n} < /dev/null"
                    .utf8
            )
        )
        let lines = Mutex<[String]>([])
        // The braces keep half a script from running, and `setsid` a Ctrl-C on the host itself from ending it.
        let command = workspace.connector.command(for: estate.hosts[0], script: "exec setsid --wait bash -s >&2")
        let status = try await programs.feed(command, pieces: { script.withLock { $0.take() } }) { line in
            lines.withLock { $0 = $0.suffix(20) + [line] }
            if !isQuiet, !line.hasPrefix("next: "), !line.hasPrefix("place: ") { say(line) }
        }
        let said = lines.withLock { $0 }
        guard status != 0 else { return said }
        throw Failure(
            .failed,
            "the move has stopped",
            host: estate.hosts[0].name,
            words: isQuiet ? said.joined(separator: "\n") : nil,
            next: said.last { $0.hasPrefix("next: ") }.map { String($0.dropFirst(6)) }
                ?? "run the same command again: it goes on from what it finds"
        )
    }
}
