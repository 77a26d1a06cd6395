import Hosts
import Planning
import Testing

/// The blog during a migration of another database, and during a change of its password.
extension EndToEnd.Database {
    private static let oldPassword = "blog-db-of-the-tests"

    @Test func `logins and reads go on during a long ALTER of another database`() async throws {
        let lab = try await Labs.shared.weather()
        let writer = try await lab.agreedWriter().name
        let root = "mariadb --no-defaults --socket=/run/mysqld/mysqld.sock"
        let setup = """
            CREATE OR REPLACE DATABASE migrated; USE migrated;
            CREATE TABLE big (id INT PRIMARY KEY, n INT, a CHAR(32), b CHAR(32), KEY (a), KEY (b));
            INSERT INTO big SELECT seq, seq, MD5(seq), MD5(-seq) FROM seq_1_to_400000;
            CREATE OR REPLACE TABLE blog.latest (id INT PRIMARY KEY); INSERT INTO blog.latest VALUES (7);
            """
        try await lab.on(writer, root, input: setup, timeout: 300).expect(0)
        // The check is evaluated for each row, so that the change takes long on a fast machine too.
        let change = "ALTER TABLE migrated.big MODIFY n BIGINT, ADD CHECK (SHA2(REPEAT(a, 400), 512) <> '')"
        async let altered = lab.on(writer, root, input: change, timeout: 600)
        let running = "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE INFO LIKE 'ALTER TABLE%' AND TIME >= 1"
        try await eventually("the ALTER runs", within: .seconds(60)) { try await lab.ask(running, on: writer) == "1" }
        let reads = "SELECT id FROM latest; BEGIN; SELECT id FROM latest; COMMIT"
        for host in lab.names {
            #expect(try await lab.askRouter(reads, password: Self.oldPassword, on: host).expect(0).lines == ["7", "7"])
        }
        #expect(try await lab.ask(running, on: writer) == "1", "the reads did not wait for the ALTER")
        try await altered.expect(0)
        try await lab.on(writer, root, input: "DROP DATABASE migrated; DROP TABLE blog.latest").expect(0)
        try await eventually("all members have caught up", within: .seconds(180), every: .seconds(1)) {
            for host in lab.names where try await lab.ask("SHOW DATABASES LIKE 'migrated'", on: host) != "" {
                return false
            }
            return true
        }
    }

    @Test func `a new password costs no request, and the old one works until the stacks have the new one`() async throws
    {
        let lab = try await Labs.shared.weather()
        let newPassword = "the-next-password"
        try await lab.restoring {
            try await lab.trivet("secret", "set", "blog-db", input: newPassword).expect(0)
            try await lab.trivet("deploy", "blog", "--yes").expect(1).says("do not know yet")
            let codes = try await lab.blogStatusCodes {
                try await lab.trivet("apply", "--yes", "--skip", "stacks").expect(0).says("stays valid")
                for password in [Self.oldPassword, newPassword] {
                    for host in lab.names {
                        try await lab.askRouter("SELECT 1", password: password, on: host).expect(0)
                    }
                }
                try await lab.trivet("apply", "--yes").expect(0).says(
                    "stop accepting the old database password of blog"
                )
            }
            #expect(codes == ["200"])
            for host in lab.names {
                try await lab.askRouter("SELECT 1", password: Self.oldPassword, on: host).expect(1).says(
                    "Access denied"
                )
                try await lab.askRouter("SELECT 1", password: newPassword, on: host).expect(0)
            }
            try await lab.trivet("plan").expect(0).says("Nothing to do")
        }
        // Restoring has changed the password back, this time in one apply.
        try await lab.askRouter("SELECT 1", password: newPassword, on: "merlin").expect(1).says("Access denied")
    }
}

extension TestLab {
    fileprivate func askRouter(_ statements: String, password: String, on host: String) async throws -> CommandResult {
        let client = "mariadb --no-defaults -N -B --socket=/run/trivet-router/router.sock --user=blog blog"
        return try await on(host, "MYSQL_PWD=\(password) \(client)", input: statements)
    }

    /// Requests the blog's front page again and again while the body runs.
    fileprivate func blogStatusCodes(during body: () async throws -> Void) async throws -> Set<String> {
        let curl = [
            "curl", "-s", "-m", "30", "-o", "/dev/null", "-w", "%{http_code}", "-H", "Host: blog.weather.example",
        ]
        let request = Command(
            "ip",
            ["netns", "exec", "tl\(number)-kestrel"] + curl + ["http://\(try host("kestrel").private)/"]
        )
        return try await withThrowingTaskGroup(of: Set<String>.self) { group in
            group.addTask {
                var codes: Set<String> = []
                while true {
                    let result = try? await Shell.run(request)
                    guard !Task.isCancelled else { return codes }
                    codes.insert(result?.output ?? "curl failed")
                }
            }
            try await body()
            group.cancelAll()
            return try await group.next() ?? []
        }
    }
}
