internal import NIOPosix

/// The MariaDB of this host, asked by its root on its Unix socket.
package enum LocalServer {
    /// The rows of all statements, each of a name and a value.
    package static func values(of statements: [String], socket: String) async throws -> [String: String] {
        let group = MultiThreadedEventLoopGroup.singleton
        let connection = try await QueryConnection.open(
            user: "root",
            password: "",
            tls: nil,
            deadline: .seconds(3),
            on: group
        ) {
            $0.connect(unixDomainSocketPath: socket)
        }
        defer { connection.quit() }
        var values: [String: String] = [:]
        for statement in statements {
            for row in try await connection.ask(statement, within: .seconds(7)) where row.count == 2 {
                values[row[0] ?? ""] = row[1]
            }
        }
        return values
    }
}
