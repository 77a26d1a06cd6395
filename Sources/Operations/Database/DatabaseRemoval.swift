import Estate
import Planning
import Systems

/// Drops a database or a user that the estate file no longer names.
package struct DatabaseRemoval: Workflow {
    package let context: OperationContext
    let name: String
    let isUser: Bool
    /// The value of `--confirm`, which repeats the name to skip the prompt.
    let confirm: String?

    package init(_ context: OperationContext, name: String, isUser: Bool, confirm: String?) {
        self.context = context
        self.name = name
        self.isUser = isUser
        self.confirm = confirm
    }

    /// - Parameter isPostgres: whether the operator has chosen PostgreSQL, which matters for a user.
    package func run(isPostgres: Bool = false) async throws {
        if let postgres = try await PostgresAccess.meant(context, database: isUser ? nil : name, isChosen: isPostgres) {
            return try await postgres.drop(name, isUser: isUser, confirm: ask)
        }
        let client = try DatabaseClient(context)
        let server = try client.server(try await client.status())
        let contents = try await client.contents(on: server)
        let statements = try isUser ? dropUser(client, contents) : dropDatabase(client, contents)
        try ask()
        let command = DatabaseCommands.run(within: DatabaseCommands.longWorkTimeout, Secret(statements))
        let result = try await client.run(command, on: server)
        guard result.succeeded else {
            throw Failure(
                .refused,
                "MariaDB could not drop \(name)",
                host: server.name,
                words: Failure.tail(result.errors)
            )
        }
        say("\(name) was dropped")
    }

    private func dropDatabase(_ client: DatabaseClient, _ contents: DatabaseContents) throws -> String {
        guard !client.spec.databases.contains(where: { $0.name == name }) else { throw named("databases") }
        if let swap = contents.swap(using: name) {
            throw Failure(.refused, "nothing was dropped: \(swap.problem), and it needs \(name)", next: swap.command)
        }
        guard client.extra(contents).databases.contains(name) else {
            throw Failure(.invalid, "there is no such database \(name)", next: "trivet db status")
        }
        say("The database \(name) and all its data will be deleted. Only a dump or a backup can restore it.")
        return DatabaseStatements.drop(database: name)
    }

    private func dropUser(_ client: DatabaseClient, _ contents: DatabaseContents) throws -> String {
        guard !client.spec.allUsers.contains(where: { $0.name == name }) else { throw named("users") }
        let kept = client.extra(contents).accounts
        let accounts = contents.accounts.filter { $0.name == name && kept.contains($0.id) }
        guard !accounts.isEmpty else {
            throw Failure(.invalid, "there is no such user \(name)", next: "trivet db users")
        }
        return accounts.map { DatabaseStatements.drop(user: $0.name, place: $0.place) }.joined()
    }

    private func named(_ key: String) -> Failure {
        Failure(
            .refused,
            "\(name) is in the estate file, so the next `trivet apply` would create it again",
            next: "remove it from `database.\(key)`, then run this again"
        )
    }

    private func ask() throws {
        if let confirm {
            guard confirm == name else {
                throw Failure(.declined, "nothing was dropped: --confirm \(confirm) does not match \(name)")
            }
            return
        }
        guard dialogue.isInteractive else {
            throw Failure(
                .declined,
                "nothing was dropped: cannot ask for confirmation without a terminal",
                next: "add --confirm \(name)"
            )
        }
        guard dialogue.ask("Type the name again to drop it:") == name else {
            throw Failure(.declined, "nothing was dropped")
        }
    }
}
