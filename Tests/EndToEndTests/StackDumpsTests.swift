import FoundationEssentials
import Hosts
import Planning
import Testing

extension EndToEnd.Backups {
    private static let folioStack = """
        services:
          maria:
            image: registry.internal:5000/servers/mariadb:10.11
            environment: { MARIADB_ROOT_PASSWORD: lab, MARIADB_DATABASE: folio }
            volumes: ["maria:/var/lib/mysql"]
          pg:
            image: registry.internal:5000/servers/postgres:15
            environment: { POSTGRES_USER: folio, POSTGRES_PASSWORD: lab, POSTGRES_DB: folio }
            volumes: ["pg:/var/lib/postgresql/data"]
        volumes: { maria: {}, pg: {} }

        """

    @Test func `a stack's own MariaDB and PostgreSQL are restored from their dumps`() async throws {
        let lab = try await Labs.shared.weather()
        try await lab.pushServerImages()
        try await Vault.beside(lab) { vault in try await dumpAndRestore(in: lab, to: vault) }
        try await lab.on("merlin", "rm -rf /srv/trivet/volumes/folio_*").expect(0)
    }

    private func dumpAndRestore(in lab: TestLab, to vault: Vault) async throws {
        try await lab.restoring {
            try lab.write("stacks/folio.yaml", Self.folioStack)
            try lab.edit("trivet.yaml", "\nstacks:\n", "\nstacks:\n  folio: { compose: stacks/folio.yaml }\n")
            try await lab.trivet("apply", "--yes").expect(0)
            for service in ["folio_maria", "folio_pg"] {
                let schema = "DROP TABLE IF EXISTS page; CREATE TABLE page (t TEXT); INSERT INTO page VALUES ('saved');"
                _ = try await folioQuery(schema, in: service, lab)
            }
            let backup = "\nbackup: { to: '\(vault.place)', drill: off, without: [folio/maria, folio/pg] }\n"
            try lab.write("trivet.yaml", try lab.read("trivet.yaml") + backup)
            try await lab.trivet("backup", "init", "--yes").expect(0)
            try await lab.trivet("backup", "run", "dump").expect(0).says("2 saved")
            try await lab.trivet("backup", "check", "dump").expect(0)
                .says("dump/folio_maria: 1 rows restored (tables: 1)").says(
                    "dump/folio_pg: 1 rows restored (tables: 1)"
                )
            try await lab.trivet("restore", "dump/folio_pg", "--yes").expect(2).says("--replace")
            for service in ["folio_maria", "folio_pg"] { try await restoreDump(of: service, lab) }
            try await refuseDumpThatDoesNotLoad(lab)
            try await reportShrunkenDump(lab)
        }
    }

    private func refuseDumpThatDoesNotLoad(_ lab: TestLab) async throws {
        let rule = "CREATE OR REPLACE FUNCTION fits(t text) RETURNS boolean IMMUTABLE LANGUAGE sql AS"
        let spoil = "\(rule) 'SELECT true'; ALTER TABLE page ADD CHECK (fits(t)); \(rule) 'SELECT false';"
        _ = try await folioQuery(spoil, in: "folio_pg", lab)
        try await lab.trivet("backup", "run", "dump/folio_pg").expect(0)
        let result = try await lab.trivet("restore", "dump/folio_pg", "--replace", "--yes").expect(1)
        result.says("its data is unchanged").says("violates check constraint")
        #expect(!result.words.contains("folio_maria is stopped"))
        #expect(try await folioQuery("SELECT t FROM page;", in: "folio_pg", lab) == ["saved"])
    }

    private func reportShrunkenDump(_ lab: TestLab) async throws {
        _ = try await folioQuery("INSERT INTO page VALUES (REPEAT('x', 50000));", in: "folio_maria", lab)
        try await lab.trivet("backup", "run", "dump/folio_maria").expect(0)
        _ = try await folioQuery("DELETE FROM page;", in: "folio_maria", lab)
        try await lab.trivet("backup", "run", "dump/folio_maria").expect(1).says("has shrunk")
        try await eventually("status reports the dump", within: .seconds(90), every: .seconds(2)) {
            try await lab.trivet("status").words.contains("the dump has shrunk")
        }
        try await lab.trivet("backup", "run", "dump/folio_maria", "--accept-smaller").expect(0)
    }

    private func restoreDump(of service: String, _ lab: TestLab) async throws {
        _ = try await folioQuery("UPDATE page SET t = 'spoiled';", in: service, lab)
        let result = try await lab.trivet("restore", "dump/\(service)", "--replace", "--yes").expect(0)
        #expect(try await folioQuery("SELECT t FROM page;", in: service, lab) == ["saved"])
        let words: [Substring] = result.words.split(separator: " ")
        let kept = String(words.last { $0.hasPrefix("dump/\(service)@") } ?? "")
        try await lab.trivet("backup", "dump", kept, "--at", "0s").expect(0).says("spoiled")
    }

    /// Retries until the server accepts TCP connections, which it does not while it initialises.
    func folioQuery(_ sql: String, in service: String, _ lab: TestLab) async throws -> [String] {
        let client = service == "folio_pg" ? "psql -qAt -v ON_ERROR_STOP=1 -U folio" : "mariadb -N -u root"
        let container = "$(docker ps -qf label=com.docker.swarm.service.name=\(service))"
        let script = "docker exec -i -e PGPASSWORD=lab -e MYSQL_PWD=lab \(container) \(client) -h 127.0.0.1 folio"
        var result = CommandResult(status: 1, output: "no container runs")
        try await eventually("\(service) responds", within: .seconds(180), every: .seconds(2)) {
            guard let host = try await lab.places(of: service).first else { return false }
            result = try await lab.on(host, script, input: sql)
            return result.succeeded
        } orSaying: {
            result.words
        }
        return result.lines
    }
}
