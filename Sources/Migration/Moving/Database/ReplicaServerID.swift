import Planning

/// Gives the estate's replica a server ID of its own while it follows a Galera cluster.
///
/// A write keeps the ID of the old member that took it, which is 1 by default. The estate's members have that ID too,
/// and a replica silently skips changes with its own ID.
struct ReplicaServerID: Sendable {
    let sql: MoveSQL

    private static let temporary = "4712001"
    /// The IDs which show that nobody has configured one for the old cluster. `log_changes` replaces 1 with 4711.
    private static let unconfigured = ["1", "4711"]

    /// Changes the ID if that is needed. Returns true if it has, because an existing replica may have skipped rows.
    func claim() async throws -> Bool {
        guard try await sql.value("SHOW VARIABLES LIKE 'wsrep_on'", on: .oldServer) == "ON",
            try await sql.value("SELECT @@global.server_id", on: .estate) != Self.temporary
        else { return false }
        // In Galera, MariaDB allows the change only on the member that started the cluster.
        if (try? await sql.rows("SET GLOBAL server_id = \(Self.temporary)", on: .estate)) != nil { return true }
        let oldID = try await sql.value("SELECT @@global.server_id", on: .oldServer)
        guard Self.unconfigured.contains(oldID) else {
            sql.context.say("Make sure that no old Galera member has `server_id=1`. Its writes would not arrive.")
            return false
        }
        throw Failure(
            .refused,
            "the old Galera cluster has the estate's server ID, so writes through its other members would be lost",
            next: "set `server_id=2` on all its members, also in 99-trivet-moving.cnf if that file exists. "
                + "Restart them one at a time, then run the same command again."
        )
    }

    func release() async throws {
        guard try await sql.value("SELECT @@global.server_id", on: .estate) == Self.temporary else { return }
        try await sql.rows("SET GLOBAL server_id = 1", on: .estate)
    }
}
