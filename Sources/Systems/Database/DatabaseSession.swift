/// A database client's session, as its router reports it. Literal values are removed from the statement.
package struct DatabaseSession: Sendable, Equatable, Codable {
    /// The host of the router. The agent fills it in, because the router does not report it.
    package var host: String?
    /// The connection ID that the client received at login, as used by `KILL`.
    package var id: Int
    package var user: String
    /// The client's address, or `localhost` for the Unix socket.
    package var client: String
    package var schema: String?
    /// The database member that runs the session's statement or holds its connection.
    package var member: String?
    /// The running statement, or nil if the session is idle.
    package var statement: String?
    /// How long the current statement has been running.
    package var milliseconds: Int?
    package var isInTransaction = false
    /// The state that pins the session to its member, such as locked tables.
    package var holds: [String] = []

    /// Whether the session is running a statement or has an open transaction, which may block others.
    package var isAtWork: Bool { milliseconds != nil || isInTransaction }
}

/// The database sessions of all routers, and the hosts that did not respond.
package struct EstateSessions: Sendable, Equatable, Codable {
    /// The sessions, with the longest-running statement first.
    package var sessions: [DatabaseSession]
    /// The error for each host that did not respond, by host name.
    package var missing: [String: String]

    /// Combines the sessions of all database routers into one list.
    ///
    /// - Parameter hosts: the sessions of each router, by host name.
    package init(_ hosts: [String: [DatabaseSession]], missing: [String: String] = [:]) {
        sessions = hosts.flatMap { host, sessions in
            sessions.map { session in
                var session = session
                session.host = host
                return session
            }
        }
        sessions.sort { one, other in
            guard one.milliseconds == other.milliseconds else {
                return one.milliseconds ?? -1 > other.milliseconds ?? -1
            }
            return (one.isInTransaction ? 0 : 1, one.host ?? "", one.id)
                < (other.isInTransaction ? 0 : 1, other.host ?? "", other.id)
        }
        self.missing = missing
    }
}
