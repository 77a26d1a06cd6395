import FoundationEssentials
import Hosts
import Planning
import TestSupport
import Testing

@testable import Migration
@testable import Operations

/// Two real MariaDB servers with the database `forum`, one for each side of a move. Stand-ins replace SSH and systemd,
/// and each server listens where its tunnel would.
struct DatabasePair {
    let old: LocalMariaDB
    let estate: LocalMariaDB
    let files: ScratchDirectory
    let move: DatabaseMove

    static func with(_ body: (DatabasePair) async throws -> Void) async throws {
        let files = try ScratchDirectory()
        let context = context(in: files)
        let port = try await ReplicationRelay.estatePort(in: context)
        let backPort = port - 9000
        let options = [
            "--skip-networking=0", "--bind-address=127.0.0.1", "--port=\(port)", "--log-bin=log", "--server-id=2",
            "--binlog-format=ROW",
        ]
        try await LocalMariaDB.with(options: options) { old in
            try await LocalMariaDB.with(options: options + ["--port=\(backPort)", "--server-id=1"]) { estate in
                var move = DatabaseMove(context: context)
                move.sql.oldServerPort = backPort
                move.sql.socket = estate.socket
                move.sql.clientsDirectory = files.path
                move.sql.settingsDirectory = files.path
                move.sql.certificateOptions = []
                let pair = DatabasePair(old: old, estate: estate, files: files, move: move)
                try await pair.prepare()
                try await body(pair)
            }
        }
    }

    private static func context(in files: ScratchDirectory) -> MoveContext {
        var request = MoveRequest(action: .follow, app: "forum", server: UUID().uuidString)
        request.plan.databases = ["forum"]
        request.plan.accounts = ["forum@localhost"]
        request.owners = ["forum": "forum"]
        var context = MoveContext(request: request)
        context.linksDirectory = files.path
        context.unitsDirectory = files.path
        context.keptFiles = files["kept"]
        context.environment = ["PATH": "\(files["bin"]):/usr/bin:/bin", "HOME": files.path]
        context.execute = { original in
            var command = original
            command.executable = "env"
            command.arguments = ["PATH=\(files["bin"]):/usr/bin:/bin", "HOME=\(files.path)", original.executable]
            command.arguments += original.arguments
            return try await Shell.run(command)
        }
        return context
    }

    private func prepare() async throws {
        let request = move.sql.context.request
        try files.write([
            ".my.cnf": "[client]\nuser = root\nsocket = \(old.socket)\n",
            "forum.cnf": "[client]\nuser = forum\npassword = word\n",
            "old.sh": request.plan.oldScript(of: "forum", names: [], root: files.path),
            "inventory.sh": "ROOT=\(files.path)\n" + MovePlan.reading("only_databases"),
            "\(request.server)/config": "", "etc/trivet-moving/forum.sh": "",
        ])
        // Both sides share one directory, so the old server's option files get other names.
        let ssh = #"""
            if [ "$4" = rsync ]; then shift 3; exec "$@"; fi
            words=$(printf %s "$4" | sed 's|/99-trivet-follow-|/old-follow-|')
            eval "set -- $words"; shift 2; exec sh "$HOME/old.sh" "$@"
            """#
        try replace("ssh", with: ssh)
        try replace("systemctl", with: "true")
        _ = try await old.run("CREATE DATABASE forum; GRANT ALL ON forum.* TO forum@localhost IDENTIFIED BY 'word'")
        _ = try await estate.run("CREATE DATABASE forum; GRANT ALL ON forum.* TO forum IDENTIFIED BY 'word'")
        try await run("CREATE TABLE post (id INT PRIMARY KEY); INSERT INTO post VALUES (1)", on: old)
    }

    func replace(_ program: String, with script: String) throws {
        try files.write(["bin/\(program)": "#!/bin/sh\n\(script)\n"], mode: "0755")
    }

    /// Runs statements in `forum` that must succeed, and returns their rows.
    @discardableResult
    func run(_ statements: String, on server: LocalMariaDB) async throws -> [String] {
        let result = try await server.run("USE forum; \(statements)")
        try #require(result.succeeded, "\(result.errors)")
        return result.lines
    }

    /// Calls a function of the old server's script, and returns its output.
    @discardableResult
    func call(_ words: String...) async throws -> String {
        try await move.sql.context.check(move.sql.context.oldFunction(words), "\(words[0]) failed").output
    }

    func inventory() async throws -> OldDatabases {
        let output = try await move.sql.context.run(Command("sh", [files["inventory.sh"]])).output
        return try #require(OldServer(output)).databases
    }
}
