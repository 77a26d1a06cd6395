import FoundationEssentials
import Hosts
import Planning
import Testing

/// A lab of three hosts whose estate has only PostgreSQL, with the databases `forum` and `wiki`.
struct PostgresEstate {
    private struct Report: Decodable {
        struct Engine: Decodable { var status: Status }
        struct Status: Decodable { var primary: String? }
        var postgres: Engine
    }

    static let name = "test-postgres"
    static let password = "of-the-tests"

    let lab: TestLab

    init() async throws { lab = try await Labs.lab(Self.name) }

    static func existingOrNew() async throws -> PostgresEstate {
        if let estate = try? await PostgresEstate() { return estate }
        return try await up(members: 3)
    }

    static func up(members: Int = 1) async throws -> PostgresEstate {
        let lab = try await Labs.up(name, "--hosts", "3")
        try lab.append(
            """
            monitoring: off
            edge: { acme: { email: ops@weather.example, ca: "https://\(lab.internet):14000/dir", root: lab-authority.pem } }
            postgres:
              members: \(members)
              databases:
                forum: { password: !secret forum-db, extensions: [vector] }
                wiki: { password: !secret wiki-db }

            """
        )
        try await lab.lab("start", "--all")
        try await lab.succeed("init")
        try await lab.succeed("secret", "set", "forum-db", input: password)
        try await lab.succeed("secret", "set", "wiki-db", input: "another-one")
        try await lab.trivet("apply", "--yes", timeout: 900).expect(0)
        let estate = try await PostgresEstate()
        try await estate.ask("CREATE TABLE ledger (number bigint PRIMARY KEY)")
        return estate
    }

    @discardableResult
    func ask(_ statements: String, in database: String = "forum") async throws -> CommandResult {
        try await lab.succeed("db", "shell", database, input: statements)
    }

    func roles() async throws -> (primary: String, standbys: [String]) {
        let report = try await lab.trivet("db", "status", "--format", "json").decoded(as: Report.self)
        guard let primary = report.postgres.status.primary else {
            throw NotInTime(description: "PostgreSQL has no primary")
        }
        return (primary, lab.names.filter { $0 != primary })
    }

    func status(says words: String) async throws {
        try await eventually("the status says: \(words)", within: .seconds(90), every: .seconds(1)) {
            try await lab.trivet("status").words.contains(words)
        } orSaying: {
            (try? await lab.trivet("db", "status").words) ?? ""
        }
    }

    func returnsToHealth() async throws {
        try await lab.lab("start", "--all")
        try await lab.lab("heal", "--all")
        try await lab.becomesWell(within: .seconds(240), every: .seconds(2))
    }

    /// Waits for the next whole second and returns it, so that everything before this call lies before that second.
    func nextSecond() async throws -> String {
        try await Task.sleep(for: .seconds(1))
        let second = "@\(Int(Date().timeIntervalSince1970))"
        try await Task.sleep(for: .seconds(1))
        return second
    }

    /// Writes rows through a host's router before, during and after the body. Every acknowledged row must be kept.
    func ledger(on host: String, _ body: () async throws -> Void) async throws {
        let client = try String(
            contentsOfFile: "\(UnderTest.project)/Tests/Drills/clients/postgres-ledger",
            encoding: .utf8
        )
        let first = Int(Date().timeIntervalSince1970) * 1_000_000
        let options =
            "--unit ledger --collect -p StandardOutput=truncate:/root/acknowledged -E PGPASSWORD=\(Self.password)"
        try await lab.on(
            host,
            "cat > /root/ledger; systemd-run \(options) python3 /root/ledger \(first) 1200",
            input: client
        )
        .expect(0)
        do {
            try await acknowledgesMore(on: host)
            try await body()
            try await acknowledgesMore(on: host)
        } catch {
            _ = try? await lab.on(host, "systemctl stop ledger")
            throw error
        }
        let acknowledged = try await lab.on(host, "systemctl stop ledger && cut -d ' ' -f 1 /root/acknowledged").expect(
            0
        ).lines
        let kept = try await ask("COPY ledger TO STDOUT").lines
        #expect(Set(acknowledged).subtracting(kept).isEmpty)
    }

    private func acknowledgesMore(on host: String) async throws {
        let count = { try await Int(lab.on(host, "wc -l < /root/acknowledged").lines.joined()) ?? 0 }
        let before = try await count()
        try await eventually("rows are acknowledged on \(host)", within: .seconds(60)) {
            try await count() > before + 20
        }
    }
}
