import Estate
import Planning
import Systems

/// Drops a database or a user that the estate file no longer names.
package struct DatabaseRemoval: Workflow {
    package let context: OperationContext
    let name: String
    let isUser: Bool
    /// The name once more, instead of the question.
    let confirm: String?

    package init(_ context: OperationContext, name: String, isUser: Bool, confirm: String?) {
        self.context = context
        self.name = name
        self.isUser = isUser
        self.confirm = confirm
    }

    package func run() async throws {
        let client = try DatabaseClient(context)
        let server = try client.server(try await client.status())
        let contents = try await client.contents(on: server)
        let statements = try isUser ? dropUser(client, contents) : dropDatabase(client, contents)
        try ask()
        let command = DatabaseCommands.run(within: DatabaseCommands.longWork, Secret(statements))
        let result = try await client.run(command, on: server)
        guard result.succeeded else {
            throw Failure(.refused, "MariaDB refused it", host: server.name, words: Failure.tail(result.errors))
        }
        say("\(name) is gone")
    }

    private func dropDatabase(_ client: DatabaseClient, _ contents: DatabaseContents) throws -> String {
        guard !client.spec.databases.contains(where: { $0.name == name }) else { throw named("databases") }
        guard client.extra(contents).databases.contains(name) else {
            throw Failure(.invalid, "there is no such database \(name)", next: "trivet db status")
        }
        say("The database \(name) goes, with everything in it; only a dump or a backup brings it back.")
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
            "\(name) is in the estate file, the next `trivet apply` would make it again",
            next: "take it out of `database.\(key)`, then run this again"
        )
    }

    private func ask() throws {
        if let confirm {
            guard confirm == name else { throw Failure(.declined, "nothing was dropped: \(confirm) is another name") }
            return
        }
        guard dialogue.isInteractive else {
            throw Failure(
                .declined,
                "nothing was dropped: without a terminal nobody can be asked",
                next: "add --confirm \(name)"
            )
        }
        guard dialogue.ask("Its name once more, to drop it:") == name else {
            throw Failure(.declined, "nothing was dropped")
        }
    }
}
