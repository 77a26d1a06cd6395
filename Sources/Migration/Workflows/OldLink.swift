import Escaping
import Estate
import Hosts
package import Operations
import Planning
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

    var isRoot: Bool { settings["user"] == "root" }
    /// The old server's host name, reduced to the characters that are safe in file and unit names.
    var serverName: String { (settings["hostname"] ?? "").filter { $0.isLetter || $0.isNumber || ".-".contains($0) } }

    /// Runs a script as root on the old server, and returns its output.
    @discardableResult
    func run(_ script: String, input: String? = nil) async throws -> String {
        var command = workspace.connector.command(
            login: "ssh://\(login)",
            script: "exec \(isRoot ? "" : "sudo -n ")sh -c \(Quote.shell(script))"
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
        if warns, !plan.databases.isEmpty, !isBack { changes += try await databaseChanges() }
        let warnings = warns ? plan.databases.map(trustWarning) : []
        for change in changes + warnings { say("  \(change)") }
        try dialogue.agree(
            "Prepare the old server?",
            otherwise: "nothing was changed",
            unless: changes.isEmpty && (warnings.isEmpty || !dialogue.isInteractive)
        )
        let key = try await perform(.createKey).publicKey ?? ""
        let admit = Command("sh", [MovePlan.oldScriptPath(of: app), "admit", key])
        let hostKeys = try await run(
            "\(MovePlan.oldScriptInstaller(of: app)) && \(admit)",
            input: plan.oldScript(of: app, names: names)
        )
        let access = MoveRequest.SSHLogin(
            user: settings["user"] ?? "",
            host: settings["hostname"] ?? "",
            port: settings["port"] ?? "22",
            hostKeys: hostKeys
        )
        try await perform(.link(access))
    }

    /// The host names of the stack's routes, without wildcards.
    var names: [String] { estate.stack(named: app)?.exactHostNames ?? [] }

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
}
