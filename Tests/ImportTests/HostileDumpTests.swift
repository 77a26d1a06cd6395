import Engines
import Estate
import Hosts
import Planning
import TestSupport
import Testing

@testable import Import

@Suite struct `The scripts of a move` {
    private static let position = "MASTER_LOG_FILE='log.000001', MASTER_LOG_POS=4"

    /// Runs the script's `load` for the database `forum`, with an old server that responds with this dump.
    private func load(_ statements: String, at position: String = position, into server: LocalMariaDB) async throws
        -> CommandResult
    {
        let text = "estate: tern\nhosts: { box: local }\ndatabase: { databases: { forum: { password: !secret a } } }"
        let estate = try #require(EstateReader.read(text, file: "").value)
        try server.directory.write([
            "forum.cnf": "[client]\nuser = forum\npassword = word\n",
            "dump":
                "-- CHANGE MASTER TO \(position);\nDROP DATABASE IF EXISTS forum; CREATE DATABASE forum; USE forum;\n\(statements)\n",
        ])
        let functions = MovePlan().hostScript(
            [":"],
            of: "forum",
            in: estate,
            old: .init(name: "old", isRoot: true),
            isBack: false,
            timeout: 1
        )
        let call = """
            cd \(server.directory.path)
            home=$PWD CLIENTS=$PWD SOCKET=$PWD/socket CERTIFICATE=
            there() { cat dump; }
            load forum
            """
        return try await Shell.run(Command("bash", ["-c", functions + "\n" + call]))
    }

    @Test func `load a dump with the rights of its own database alone`() async throws {
        try await LocalMariaDB.with { server in
            _ = try await server.run("GRANT ALL ON forum.* TO forum IDENTIFIED BY 'word'")
            let honest = try await load("CREATE DEFINER=`root`@`localhost` VIEW v AS SELECT 1;", into: server)
            #expect(honest.lines == [Self.position], "\(honest.errors)")
            let definer = try await server.run(
                "SELECT definer FROM information_schema.views WHERE table_schema = 'forum'"
            )
            #expect(definer.lines == ["forum@%"])

            let refusals = [
                "GRANT ALL ON *.* TO intruder IDENTIFIED BY 'a';": "Access denied",
                "CREATE TABLE t (a TEXT); LOAD DATA LOCAL INFILE 'forum.cnf' INTO TABLE t;": "local infile",
                "CREATE TABLE t SELECT * FROM mysql.global_priv;": "denied",
                "CREATE  DEFINER=root@localhost VIEW v AS SELECT 1;": "Access denied",
                "\\! touch marker": "Unknown command",
            ]
            for (statement, words) in refusals {
                let result = try await load(statement, into: server)
                #expect(!result.succeeded, "\(statement): \(result.errors)")
                #expect(result.errors.contains(words), "\(statement): \(result.errors)")
            }
            let smuggled =
                #"MASTER_LOG_FILE='\', MASTER_LOG_POS=1 MASTER_LOG_FILE='; DROP USER forum; -- ', MASTER_LOG_POS=1"#
            #expect(try await load("", at: smuggled, into: server).errors.contains("no valid position"))
        }
    }

    @Test func `put back the tags that an old server's image has taken`() async throws {
        let estate = try #require(EstateReader.read(AdoptionTests.text, file: "").value)
        let functions = MovePlan().hostScript(
            [":"],
            of: "a",
            in: estate,
            old: .init(name: "old", isRoot: true),
            isBack: false,
            timeout: 1
        )
        let call = #"""
            there() { :; }
            docker() {
                case $1 in
                    images) echo 'anchor:1 sha256:a' ;;
                    load) printf 'Loaded image: %s\n' anchor:1 debian:latest ;;
                    *) echo "$*" >&2 ;;
                esac
            }
            load_image sha256:b wiki:1
            """#
        let result = try await Shell.run(Command("bash", ["-c", functions + "\n" + call]))
        #expect(!result.succeeded)
        #expect(result.errors.hasPrefix("tag sha256:a anchor:1\nrmi -f debian:latest\nold has sent other"))
    }

    @Test func `get no entries that an old server has hidden behind a line break`() throws {
        let adoption = try AdoptionTests.adopted { container, old in
            let path = "/data\r\nother_files -t /payload"
            container["Mounts"] = [["Type": "bind", "Source": .string(path), "Destination": "/data"]]
            container["Image"] = "sha256:1 registry.internal:5000/site:2\nsha256:2"
            old.found["directory"] = [path: "1 1"]
        }
        let obstacles = adoption.entries.flatMap(\.obstacles).joined()
        #expect(adoption.files.isEmpty)
        #expect(obstacles.contains("not a valid path"))
        #expect(obstacles.contains("not a valid image ID"))
    }
}
