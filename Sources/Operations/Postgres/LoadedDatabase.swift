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

    /// The target of the transfer that loads it.
    var target: PostgresTransfer.Target { .estate(like: replacement.name, name: name) }

    /// Returns the next step after a failed load.
    func advice(after cause: PostgresFault.Cause) -> String {
        switch cause {
        case .newerServer: "dump it as SQL with that server's own `pg_dump`, and load the file"
        case .newerArchive: "convert the archive to SQL with a newer `pg_restore --file -`, and load that"
        case .unavailableExtension: "keep this database in its stack: see docs/guides/stack-databases.md"
        case .missingExtension:
            "list it under `postgres.databases.\(replacement.name).extensions`, and run `trivet apply --skip stacks`"
        case .missingRole: "add that user under `postgres.users`, and run `trivet apply --skip stacks`"
        case .noDump: "give the output of `pg_dump`, which may be compressed with gzip or zstd"
        case .other: "correct that in the source, and try again"
        }
    }
}

extension PostgresTransfer {
    static let lost = Failure(.unreachable, "the connection has ended too early", next: "run the same command again")

    /// Returns the operator's error for any error of a transfer.
    ///
    /// - Parameter advice: returns the next step if PostgreSQL itself has failed.
    static func failure(_ error: any Error, _ what: String, on host: String, advice: (PostgresFault.Cause) -> String)
        -> Failure
    {
        if let fault = error as? PostgresFault {
            let kind: Failure.Kind = fault.cause == .noDump ? .invalid : .refused
            return Failure(kind, what, host: host, words: fault.words, next: advice(fault.cause))
        }
        let cause = Failure.of(error, while: "the transfer")
        let words: String = [cause.what, cause.words].compactMap(\.self).joined(separator: "\n")
        return Failure(.refused, what, host: cause.host ?? host, words: words, next: cause.next ?? lost.next)
    }
}
