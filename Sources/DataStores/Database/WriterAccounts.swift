import Escaping

/// The SQL that keeps all clients from writing to a database while its tables move. Stopping the stacks is not enough,
/// because any container or tunnel that has a password can reach the database.
struct WriterAccounts: Sendable {
    let database: String

    private var name: String { Quote.sqlString(database) }
    private static let changes = "insert_priv, update_priv, delete_priv, create_priv, drop_priv, alter_priv"
    /// The same privileges as bits of an account's global `access`.
    private static let changeBits: Int = 0b10_0000_0011_1110

    /// Lists the user and host of each account that may change the database, directly or through a routine.
    private var grants: String {
        "SELECT DISTINCT user, host FROM mysql.db WHERE \(name) LIKE db AND 'Y' IN (\(Self.changes), execute_priv)"
    }

    /// A query that prints a JSON array with the user and host of each account to lock.
    var listing: String {
        """
        SELECT JSON_ARRAY(RTRIM(user), RTRIM(host)) FROM (\(grants)) AS writers
        JOIN mysql.global_priv USING (user, host) WHERE host <> '';
        """
    }

    /// A query that prints a row if locking the accounts would miss a writer, such as a role or an event. An account
    /// that is locked already counts too, because it must not be unlocked afterwards.
    var exceptions: String {
        """
        SELECT JSON_ARRAY('account') FROM (\(grants)) AS writers LEFT JOIN mysql.global_priv USING (user, host)
            WHERE host = '' OR priv IS NULL OR JSON_VALUE(priv, '$.account_locked') IN ('1', 'true');
        SELECT JSON_ARRAY('global') FROM mysql.global_priv
            WHERE host <> 'localhost' AND (CAST(JSON_VALUE(priv, '$.access') AS UNSIGNED) & \(Self.changeBits)) <> 0;
        SELECT JSON_ARRAY('table') FROM mysql.tables_priv WHERE db = \(name);
        SELECT JSON_ARRAY('routine') FROM mysql.procs_priv WHERE db = \(name);
        SELECT JSON_ARRAY('event') FROM information_schema.events WHERE status <> 'DISABLED'
            AND (event_schema = \(name)
                OR BINARY definer IN (SELECT BINARY CONCAT(user, '@', host) FROM (\(grants)) AS writers));
        """
    }

    /// - Parameter accounts: the rows of ``listing``.
    static func setting(_ accounts: [[String]], isLocked: Bool) -> String {
        let names: [String] = accounts.map { $0.map(Quote.sqlString).joined(separator: "@") }
        return names.map { "ALTER USER \($0) ACCOUNT \(isLocked ? "LOCK" : "UNLOCK");\n" }.joined()
    }

    /// Returns input for a client that ends the accounts' sessions on one member. Error 1094 means that one has ended.
    static func disconnecting(_ accounts: [[String]]) -> String {
        let users: String = accounts.compactMap(\.first).map(Quote.sqlString).joined(separator: ", ")
        return """
            DELIMITER //
            BEGIN NOT ATOMIC
                DECLARE CONTINUE HANDLER FOR 1094 BEGIN END;
                FOR held IN (SELECT id FROM information_schema.processlist WHERE user IN (\(users))) DO
                    EXECUTE IMMEDIATE CONCAT('KILL CONNECTION ', held.id);
                END FOR;
            END //

            """
    }
}
