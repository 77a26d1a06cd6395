import NIOCore
import NIOPosix

/// Queries this host's MariaDB server as root, over its Unix socket.
package enum LocalServer {
    /// Runs statements that return name and value columns, and merges their rows into one dictionary.
    package static func values(of statements: [String], socket: String) async throws -> [String: String] {
        let connection = try await connect(to: socket, within: .seconds(3))
        defer { connection.quit() }
        var values: [String: String] = [:]
        for statement in statements {
            for row in try await connection.ask(statement, within: .seconds(7)) where row.count == 2 {
                values[row[0] ?? ""] = row[1]
            }
        }
        return values
    }

    package static func rows(of statement: String, socket: String, within deadline: Duration) async throws
        -> [[String?]]
    {
        let connection = try await connect(to: socket, within: deadline)
        defer { connection.quit() }
        return try await connection.ask(statement, within: deadline)
    }

    /// Replaces each literal in a statement with `?`, so that it can be displayed without revealing data.
    package static func withoutValues(_ statement: String) -> String { Digest.of(ByteBuffer(string: statement)) }

    private static func connect(to socket: String, within deadline: Duration) async throws -> QueryConnection {
        let group = MultiThreadedEventLoopGroup.singleton
        return try await QueryConnection.open(user: "root", password: "", tls: nil, deadline: deadline, on: group) {
            $0.connect(unixDomainSocketPath: socket)
        }
    }
}
