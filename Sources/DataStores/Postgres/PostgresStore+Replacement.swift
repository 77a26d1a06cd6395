package import EngineTypes
package import Estate
package import FoundationEssentials
package import Planning
package import Platform
package import Systems

extension PostgresStore {
    package static func spec(of estate: Estate) throws -> PostgresSpec {
        guard let spec = estate.postgres else {
            throw Failure(
                .invalid,
                "the estate has no PostgreSQL",
                next: "add `postgres:` to the estate file; see docs/guides/postgres.md"
            )
        }
        return spec
    }

    package static func status(in estate: EstateStatus) throws -> PostgresStatus {
        guard let status = estate.postgres else {
            throw Failure(.failed, "PostgreSQL is not set up on the hosts yet", next: "trivet apply")
        }
        return status
    }

    package static func primary(in status: PostgresStatus) throws -> String {
        guard let primary = status.primary else {
            let what =
                status.isUnknown ? "it is unknown which host is PostgreSQL's primary" : "PostgreSQL has no primary"
            throw Failure(.refused, what, words: status.problems.first, next: "trivet db status")
        }
        return primary
    }

    private func client(via access: StoreAccess) async throws -> PostgresClient {
        let cluster = PostgresCluster(try Self.spec(of: access.estate), in: access.estate)
        return PostgresClient(
            cluster,
            from: try Self.primary(in: Self.status(in: await access.status(.postgres))),
            of: access.hosts
        )
    }

    package func existingItems(via access: StoreAccess) async throws -> [BackupItem] {
        try await client(via: access).contents().databases.map { BackupItem(kind, $0.name) }
    }

    package func check(_ replacement: Replacement, in estate: Estate) throws {
        let (name, other) = (replacement.name, replacement.other)
        let known = try Self.spec(of: estate).databases.map(\.name)
        guard known.contains(name) else { throw Failure.unknown("the estate has no database", [name], among: known) }
        if let table = replacement.table { throw Self.refusal(ofTable: table, in: name) }
        guard known.contains(other) else { return }
        throw Failure(
            .refused,
            "the database \(other) is in the estate file, and would be gone afterwards",
            next: "trivet db dump \(other) | trivet db load \(name)"
        )
    }

    package func plan(of replacement: Replacement) -> String {
        "\(replacement.name): replace it with \(replacement.other), end its sessions, and keep the old data in \(replacement.aside)"
    }

    package func losses(of replacement: Replacement, via access: StoreAccess) async throws -> String? {
        let client = try await client(via: access)
        guard try await hasCurrentData(for: replacement, by: client) else { return nil }
        let kept = Set(try await client.tables(of: replacement.other))
        let lost = try await client.tables(of: replacement.name).filter { !kept.contains($0) }
        return lost.isEmpty
            ? nil : "\(replacement.name) will lose \(lost.abridged), which \(replacement.other) does not have"
    }

    /// Whether the database to replace exists. Throws if its replacement does not.
    private func hasCurrentData(for replacement: Replacement, by client: PostgresClient) async throws -> Bool {
        let contents = try await client.contents()
        guard contents.database(named: replacement.other) != nil else {
            let names: [String] = contents.databases.map(\.name)
            throw Failure.unknown("PostgreSQL has no database", [replacement.other], among: names)
        }
        return contents.database(named: replacement.name) != nil
    }

    package func obstacle(to replacement: Replacement, via access: StoreAccess) -> String? { nil }

    package func prepare(_ replacement: Replacement, via access: StoreAccess) async throws -> any DataExchange {
        let client = try await client(via: access)
        let exists = try await hasCurrentData(for: replacement, by: client)
        if let setup = PostgresCluster(try Self.spec(of: access.estate), in: access.estate).databases[replacement.name]
        {
            try await client.provide(replacement.other, as: setup)
            try await client.addExtensions(setup.extensions, to: replacement.other)
        }
        return DatabaseRenaming(replacement: replacement, keepsOld: exists, client: client, access: access)
    }
}

/// Restore points, which let an update be rolled back together with its databases.
extension PostgresStore {
    package func snapshotItems(on host: StoreHost) -> [BackupItem] { [] }

    package func capture(
        _ stack: StackUpdates,
        services: [Docker.Service],
        in point: inout RestorePoint,
        on host: StoreHost
    )
        async throws
    {
        try await point.addLoggedItems(stack.items.filter { $0.kind == kind })
    }

    package func remainingRollback(_ replacement: Replacement, to point: RestorePoint, via access: StoreAccess)
        async throws
        -> ItemRollback?
    {
        let isDone = try await client(via: access).contents().database(named: replacement.aside) != nil
        return isDone ? nil : ItemRollback(replacement: replacement, source: .backup)
    }

    package func writes(to name: String, since time: Date, in point: RestorePoint, via access: StoreAccess) -> String {
        "PostgreSQL does not record which tables were written since then"
    }
}

/// Swaps the names of two databases in one transaction.
private struct DatabaseRenaming: DataExchange {
    let replacement: Replacement
    let keepsOld: Bool
    let client: PostgresClient
    let access: StoreAccess
    let users: [String] = []
    let pending: PendingSwap? = nil

    func run() async throws -> String {
        let (name, aside) = (replacement.name, replacement.aside)
        do {
            try await client.rename((keepsOld ? [(name, aside)] : []) + [(replacement.other, name)])
        } catch var failure as Failure {
            let undone =
                "if `trivet db status` still lists \(replacement.other), nothing has changed: run the same command again"
            // A statement that has timed out may still commit, so only a refused one is checked.
            var isUnchanged = false
            if failure.kind == .refused { isUnchanged = await hasBothNames() }
            failure.next = isUnchanged ? "nothing has changed; run the same command again" : undone
            throw failure
        }
        if access.estate.backup != nil {
            // The earlier dumps of that name have the replaced data.
            _ = try? await access.hosts.ask(BackupsAPI.request, [BackupItem(.postgres, name)], within: 30)
        }
        return "\(name) is replaced" + (keepsOld ? "; `trivet db replace \(name) \(aside)` undoes it" : "")
    }

    /// Whether the server still lists the databases as it did before the swap.
    private func hasBothNames() async -> Bool {
        guard let contents = try? await client.contents() else { return false }
        let exists = contents.database(named: replacement.name) != nil
        return exists == keepsOld && contents.database(named: replacement.other) != nil
    }
}
