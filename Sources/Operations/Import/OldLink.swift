import Escaping
import Estate
import Hosts
import Import
import Planning
import Synchronization
import Systems
import Workspace

/// SSH access to a server that is being migrated, both from the operator's machine and from the estate's first host.
package struct OldLink: Workflow {
    package let context: OperationContext
    let estate: Estate
    let login: String
    /// The name of the stack being moved, or `db_NAME` when only a database is replicated.
    var app = "all"
    var plan = MovePlan()
    var isBack = false
    var timeout = 120
    /// The effective SSH configuration for the login, from `ssh -G`.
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
                next: "use the form root@old.example or root@old.example:2222"
            )
        }
        for line in found.lines {
            settings[String(line.prefix { $0 != " " })] = String(line.drop { $0 != " " }.dropFirst())
        }
    }

    /// Runs a script as root on the old server, and returns its output.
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
            "\(login) \(result.status == 255 ? "cannot be reached" : "failed to run a command")",
            words: Failure.tail(result.errors),
            next:
                "make sure that `\(pasteableLogin)` works without a prompt, as root or with sudo, then run the same command again"
        )
    }

    /// The `ssh` command to show in error messages. A login with a port must be written as a URL.
    private var pasteableLogin: String {
        let destination = login.contains(":") ? "ssh://\(login)" : login
        return Command("ssh", workspace.connector.configurationArguments + [destination]).description
    }

    func read(_ function: String) async throws -> OldServer {
        guard let old = OldServer(try await run(MovePlan.reading(function))) else {
            throw Failure(.failed, "the output from \(login) is incomplete", next: "run the same command again")
        }
        return old
    }

    /// Checks the old server's databases, confirms the changes that it needs, and gives the estate's first host SSH
    /// access to it.
    ///
    /// - Parameter warns: whether replication is about to start, so that the prompt must explain its risks.
    func open(warns: Bool = true) async throws {
        let host = estate.hosts[0].name
        try await restrictEarlierLinks()
        var changes =
            try await run("grep -s ' trivet-moving$' .ssh/authorized_keys || true").isEmpty
            ? ["+ \(login): an SSH key that gives \(host) root access, until `trivet move --finish`"] : []
        if !plan.databases.isEmpty, !isBack {
            let databases = try await read("only_databases").databases
            try check(databases)
            if !databases.logsChanges {
                changes.append(
                    "↻ \(login): MariaDB restarts once to enable its binary log, which interrupts its clients"
                )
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
        let script = plan.oldScript(of: app, names: estate.stack(named: app)?.exactHostNames ?? [])
        let keys = try await run(
            "mkdir -p -m 700 /etc/trivet-moving && cat > \(file).$$ && mv \(file).$$ \(file) && sh \(file) admit \(Quote.shell(key))",
            input: script
        )
        try await perform("link", settings["user"] ?? "", settings["hostname"] ?? "", settings["port"] ?? "22", keys)
    }

    /// A warning for each wildcard, internal or protected route, because the old server cannot forward requests to it.
    var unforwardedNames: [String] {
        let closed = estate.edge.internalNames + (estate.edge.cloudflare?.protected.map(\.hostName) ?? [])
        guard let stack = estate.stack(named: app) else { return [] }
        let wildcards: [String] = stack.routes.filter(\.key.isWildcard).map {
            "the old server cannot forward the visitors of \($0.key): change the DNS right after the move"
        }
        return wildcards
            + stack.exactHostNames.filter(closed.contains).map {
                "\($0) is not public here, so the old server cannot forward its visitors: change the DNS right after the move"
            }
    }

    /// Describes the access that replication gives the old server. MariaDB cannot limit either end to one database.
    private func trustWarning(for database: String) -> String {
        guard !isBack else {
            return "! During replication, root at \(login) can read the changes of all databases here."
        }
        return "! Replicating \(database) trusts root at \(login): MariaDB applies its changes here with all rights. "
            + "If that server may be compromised, use `trivet db load \(database)` instead."
    }

    /// Restricts the overly permissive SSH tunnels that earlier Trivet versions opened to old servers. It runs before
    /// any contact with the old server, which could otherwise keep its access by making the command fail.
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
            next: "run `trivet apply`, then run the same command again"
        )
    }

    private func check(_ databases: OldDatabases) throws {
        for name in plan.databases {
            guard databases.version?.contains("MariaDB") == true, databases.sizes[name] != nil else {
                throw Failure(
                    .refused,
                    "\(login) has no MariaDB with the database \(name)",
                    next:
                        "for MySQL, stop the application, run `trivet db load \(name) --from …`, and remove the database from its \(MovePlan.file)"
                )
            }
            let faults = databases.findings(of: [name]).filter { $0.statement != nil }.map {
                "\($0.object): \($0.problem)"
            }
            guard faults.isEmpty else {
                throw Failure(
                    .refused,
                    "the database \(name) needs changes before it can move",
                    words: faults.joined(separator: "\n"),
                    next: "trivet db check \(login):\(name) --fix"
                )
            }
        }
    }

    /// Runs a step of the migration script on the estate's first host, and prints its output as it arrives.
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
        // The braces keep a truncated script from running. `setsid` protects it from a Ctrl-C on the host itself.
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
                ?? "run the same command again to continue"
        )
    }
}
