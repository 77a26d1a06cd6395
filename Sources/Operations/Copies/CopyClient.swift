import AgentAPI
import Escaping
import Estate
import FoundationEssentials
import Hosts
package import Planning
import Platform
package import Systems
import Timeouts
import Workspace

/// Finds, follows, opens and removes the copies of stacks.
package struct CopyClient: Workflow {
    package let context: OperationContext

    package init(_ context: OperationContext) { self.context = context }

    package func all() async throws -> [CopyStatus] { try await agents.status().hosts.flatMap { $0.copies ?? [] } }

    /// Finds the operator's copy by its stack's name or its own.
    package func find(_ name: String) async throws -> CopyStatus? {
        try await all().first { $0.purpose == .copy && [$0.stack, $0.name].contains(name) }
    }

    package func existing(_ name: String) async throws -> CopyStatus {
        if let copy = try await find(name) { return copy }
        throw Failure(.invalid, "there is no copy of \(name.visible)", next: "`trivet copy` lists the copies")
    }

    package func remove(_ copy: CopyStatus) async throws {
        say("removing \(copy.name)")
        _ = try await ask(CopiesAPI.remove, [copy.name], on: [copy.host], within: 900)
    }

    func ask<Body: Encodable & Sendable>(
        _ route: AgentRoute<Body, CopyReply>,
        _ body: Body,
        on names: [String],
        within seconds: Double = 60
    ) async throws -> StackCopy? {
        let hosts: [Host] = try workspace.draft().hosts.filter { names.contains($0.name) }
        let reply = try await agents.send(route, body, to: hosts, within: seconds)
        if let failure = reply.failure { throw failure }
        return reply.copy
    }

    /// Shows the progress until the copy's application works or has failed. The copy goes on if the command is stopped.
    package func awaitStart(of copy: CopyStatus) async throws -> CopyStatus {
        guard copy.state == .starting else { return copy }
        let line = dialogue.makeProgressLine()
        defer { line.finish() }
        let last = try await connections.withAny([workspace.draft().chosen(copy.host)], fallback: false) { session in
            while true {
                guard let status = try await session.get(CopiesAPI.host).first(where: { $0.name == copy.name }) else {
                    throw Failure(
                        .failed,
                        "\(copy.name) has been removed",
                        host: copy.host,
                        next: "trivet copy \(copy.stack)"
                    )
                }
                guard status.state == .starting else { return status }
                line.show("\(copy.name): \(status.activity ?? "starting")".visible)
                try await time.sleep(.milliseconds(200))
            }
        }
        guard last.state == .ended else { return last }
        throw Failure(
            .failed,
            "the copy of \(copy.stack) could not be made, and nothing is left of it",
            host: copy.host,
            words: last.problem?.visible,
            next: "fix the error above, then run the same command again"
        )
    }

    /// Lets this machine's browser visit the copy, until the operator presses Ctrl-C.
    ///
    /// - Parameter port: the local port, or nil for the first free one from 8080 on.
    package func open(_ copy: CopyStatus, port: Int?) async throws {
        let isFree = { (port: Int) in (try? LoopbackListener(port: port).close()) != nil }
        let local: Int = port ?? (8080..<8100).first(where: isFree) ?? 8080
        let addresses: String = copy.addresses(port: local).map { "\n  \($0)" }.joined()
        let forwarder = PortForwarder(
            context,
            to: StackCopy.gateway(of: copy.name),
            port: try ForwardedPort("\(local):\(StackCopy.gatewayPort)"),
            announcement:
                "Open it in a browser on this machine. Ctrl-C closes this access, and keeps the copy.\(addresses)"
        )
        try await forwarder.run()
    }

    /// Returns the command that opens a client for one of a copy's databases, as its superuser or as its owner.
    package func shell(of name: String, in database: String?, asRoot: Bool, terminal: Bool) async throws -> Command {
        let copy: CopyStatus = try await existing(name)
        guard let item = copy.databases.first(where: { database == nil || $0.name == database }) else {
            throw Failure.unknown("\(copy.name) has no database", [database ?? ""], among: copy.databases.map(\.name))
        }
        let paths = CopyPaths(copy.name)
        var client = Command(
            "mariadb",
            ["--no-defaults", "--socket=\(paths.mariaDBSocket)", "--default-character-set=utf8mb4", item.name]
        )
        if item.kind == .postgres {
            let owner: String? = try workspace.draft().postgres?.databases.first { $0.name == item.name }?.owner.name
            let options = ["--no-psqlrc"] + (terminal ? [] : ["--set=ON_ERROR_STOP=1"])
            let user: String = asRoot ? PostgresNames.superuser : owner ?? PostgresNames.superuser
            client = PostgresLogin(paths.postgres).command(
                "psql",
                options,
                database: item.name,
                user: user,
                isInteractive: true
            )
        }
        let host: Host = try workspace.draft().chosen(copy.host)
        return await workspace.connector.sharedCommand(for: host, script: "exec \(client)", terminal: terminal)
    }
}
