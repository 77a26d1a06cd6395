import DataStores
import Escaping
import Estate
import FoundationEssentials
import Planning
import Systems

/// A new PostgreSQL database that is loaded beside one of the estate file, in order to replace it.
struct LoadedDatabase: Workflow {
    let replacement: Replacement
    private let access: PostgresAccess

    var context: OperationContext { access.context }
    var name: String { replacement.other }

    init(for database: String, of access: PostgresAccess) {
        let aside = LocalTime.replaced(database, at: Date())
        replacement = Replacement(
            name: database,
            other: aside.replacingBytes("_replaced_", with: "_loaded_"),
            aside: aside
        )
        self.access = access
    }

    /// Swaps the two databases, and drops the previous one if it is empty. Returns a message for the operator.
    func publish(through hosts: any HostAccess, on member: Host) async throws -> String {
        let outcome = try await PostgresStore().prepare(replacement, via: storeAccess(through: hosts)).run()
        let client = PostgresClient(access.cluster, from: member.name, of: hosts)
        guard (try? await client.isEmpty(replacement.aside)) == true else { return outcome }
        try await client.drop(database: replacement.aside)
        return "\(replacement.name) is loaded"
    }

    /// Returns the next step for the words with which the load has failed.
    func advice(after words: String) -> String {
        let remedies: KeyValuePairs = [
            "server version mismatch": "dump it as SQL with that server's own `pg_dump`, and load the file",
            "unsupported version": "convert the archive to SQL with a newer `pg_restore --file -`, and load that",
            "cannot install the extension": "keep this database in its stack: see docs/guides/stack-databases.md",
            "extension":
                "list it under `postgres.databases.\(replacement.name).extensions`, and run `trivet apply --skip stacks`",
            "ERROR:  role ": "add that user under `postgres.users`, and run `trivet apply --skip stacks`",
        ]
        return remedies.first { words.containsBytes($0.key) }?.value ?? "correct that in the source, and try again"
    }
}
