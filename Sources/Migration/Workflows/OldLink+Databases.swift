import Operations
import Planning

extension OldLink {
    /// Inspects the old server's databases. Throws if root cannot log in at its database server.
    func readDatabases() async throws -> OldDatabases {
        let databases = try await read("only_databases").databases
        guard databases.version != nil else {
            throw Failure(
                .refused,
                "cannot connect to MariaDB or MySQL as root at \(login)",
                next: "add the database root password to /root/.my.cnf on that server"
            )
        }
        return databases
    }

    /// Checks that the plan's databases can move, and describes the changes that the old server needs for that.
    func databaseChanges() async throws -> [String] {
        let databases = try await readDatabases()
        for name in plan.databases {
            guard databases.sizes[name] != nil else {
                throw Failure.unknown("\(login) has no database", [name], among: databases.sizes.keys.sorted())
            }
            let faults = databases.findings(of: [name]).filter { $0.statement != nil }
            guard faults.isEmpty else {
                throw Failure(
                    .refused,
                    "the database \(name) needs changes before it can move",
                    words: faults.map { "\($0.object): \($0.problem)" }.joined(separator: "\n"),
                    next: "trivet db check \(login):\(name) --fix"
                )
            }
        }
        guard !databases.isMySQL, !databases.logsChanges else { return [] }
        return ["↻ \(login): MariaDB restarts once to enable its binary log, which interrupts its clients"]
    }
}
