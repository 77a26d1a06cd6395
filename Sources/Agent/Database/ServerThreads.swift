import Router
import Systems

/// The threads of the local MariaDB that apply changes or run a schema change.
struct ServerThreads: Sendable {
    /// The kernel's IDs of the threads.
    private(set) var ids: [Int] = []
    private(set) var statement: SlowStatement?
    private(set) var rowsToUndo = 0

    /// The query for the threads and their running time. An applier's `TIME` restarts with each batch of rows, so the
    /// age of its transaction counts too. Replica threads are excluded, because their `TIME` is the replication lag.
    private static let threadQuery = """
        SELECT TID, USER = 'system user' AND COMMAND NOT LIKE 'Slave%' AS is_applier, DB, STATE, LEFT(INFO, 1000),
            GREATEST(TIME, IFNULL(TIMESTAMPDIFF(SECOND, trx_started, NOW()), 0)),
            (SELECT SUM(trx_rows_modified) FROM information_schema.INNODB_TRX
                WHERE trx_state = 'ROLLING BACK' OR trx_mysql_thread_id = 0)
        FROM information_schema.PROCESSLIST LEFT JOIN information_schema.INNODB_TRX ON trx_mysql_thread_id = ID
        WHERE USER = 'system user' AND COMMAND NOT LIKE 'Slave%' OR USER <> 'system user' AND INFO IS NOT NULL AND TIME > 0
        ORDER BY is_applier DESC, TIME DESC LIMIT 200
        """

    /// Queries the local MariaDB for its replication and schema change threads.
    ///
    /// - Parameter deadline: the timeout, which applies separately to the login and to the query.
    static func read(within deadline: Duration, socket: String = DatabaseNames.socket) async throws -> ServerThreads {
        // Run the query in the system's time zone, because InnoDB reports transaction start times in that zone.
        let statement = "SET STATEMENT time_zone = SYSTEM FOR \(threadQuery)"
        return ServerThreads(rows: try await LocalServer.rows(of: statement, socket: socket, within: deadline))
    }

    init(rows: [[String?]]) {
        var statements: [SlowStatement] = []
        for row in rows where row.count == 7 {
            func number(_ column: Int) -> Int { row[column].flatMap { Int($0) } ?? 0 }
            let running = row[4].map {
                SlowStatement(LocalServer.withoutValues($0), database: row[2], seconds: number(5), stage: row[3] ?? "")
            }
            rowsToUndo = number(6)
            let isApplier = number(1) == 1
            guard isApplier || running?.isSchemaChange == true else { continue }
            ids.append(number(0))
            if let running { statements.append(running) }
        }
        statement = SlowStatement.culprit(among: statements)
    }
}
