import Foundation
import Hosts
import Planning
import Systems
import TestSupport
import Testing

@testable import DataStores

/// Dumps and loads with a real MariaDB.
@Suite(
    .enabled(if: ScratchServer.isPossible, "needs root and MariaDB, which scripts/prepare installs"),
    .patientTimeouts
)
struct BrokenViewTests {
    private static let schema = """
        CREATE DATABASE copy; CREATE DATABASE stats; USE stats;
        CREATE TABLE hit (id INT PRIMARY KEY, page TEXT, old INT);
        INSERT INTO hit VALUES (1, 'home', 2);
        CREATE VIEW pages AS SELECT page FROM hit;
        CREATE VIEW report AS SELECT page, old FROM hit;
        CREATE VIEW `two``\nlines` AS SELECT page, 'a\nb' AS text FROM report;
        CREATE TRIGGER fill BEFORE INSERT ON hit FOR EACH ROW SET NEW.old = 1;
        ALTER TABLE hit DROP COLUMN old
        """

    @Test func `outdated views and triggers are skipped with a warning, but a missing table fails a restore`()
        async throws
    {
        try await ScratchServer.running { server in
            _ = try await server.query(Self.schema)
            let dump = try await Shell.check(DatabaseDump.command("stats", socket: server.socket))
            #expect(dump.errors.contains("warning: the view report no longer works"))
            #expect(dump.output.contains("-- The view report was left out. Its definition: select "))
            #expect(try await server.query("SELECT @@global.net_write_timeout") == ["60"])

            let warnings = try await server.restore(dump.output)
            #expect(warnings.hasPrefix("warning: the trigger fill was not restored"))
            #expect(try await server.query("SELECT page FROM copy.pages") == ["home"])

            let damaged = await #expect(throws: JobFailure.self) {
                try await server.restore(dump.output + "INSERT INTO missing VALUES (1); DO 0;")
            }
            #expect(damaged?.status == 1)
            #expect(damaged?.words.contains("ERROR 1146") == true)
        }
    }
}

/// A MariaDB without a network, in a directory of its own.
private struct ScratchServer {
    static let isPossible =
        FileManager.default.isExecutableFile(atPath: "/usr/sbin/mariadbd")
        && FileManager.default.isWritableFile(atPath: "/run")

    private static let start = """
        set -- --no-defaults --user=root --datadir="$0" --innodb-log-file-size=8M
        mariadb-install-db "$@" --auth-root-authentication-method=normal --skip-test-db || exit
        /usr/sbin/mariadbd "$@" --skip-networking --socket="$0/socket" --pid-file="$0/pid" > /dev/null 2>&1 &
        until mariadb --no-defaults --socket="$0/socket" -e 'DO 0'; do kill -0 $! || exit; sleep 0.1; done
        """

    let directory = "/tmp/trivet-views-\(UUID().uuidString)"
    var socket: String { "\(directory)/socket" }
    private var login: [String] { ["--no-defaults", "--socket=\(socket)", "--binary-mode"] }

    static func running(_ body: (ScratchServer) async throws -> Void) async throws {
        let server = ScratchServer()
        do {
            try await Shell.check(Command("sh", ["-c", start, server.directory], timeout: 180))
            try await body(server)
        } catch {
            Issue.record(error)
        }
        try await Shell.check(Command("sh", ["-c", #"kill -KILL "$(cat "$0/pid")"; rm -rf "$0""#, server.directory]))
    }

    func query(_ statements: String) async throws -> [String] {
        try await Shell.check(Command("mariadb", login + ["--skip-column-names"], input: statements)).lines
    }

    /// Returns the log.
    func restore(_ dump: String) async throws -> String {
        let lines = CollectedLines()
        try await MariaDBServer(socket: socket).restore(into: "copy", log: JobLog { lines.add($0) }) {
            try await $0.write(Array(dump.utf8))
        }
        return lines.text
    }
}
