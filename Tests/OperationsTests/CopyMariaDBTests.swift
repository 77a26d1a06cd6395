import FoundationEssentials
import Hosts
import Planning
import Systems
import TestSupport
import Testing

@testable import DataStores

@Suite(.patientTimeouts) struct CopyMariaDBTests {
    private static let schema = """
        CREATE DATABASE my_site COLLATE latin1_german1_ci; USE my_site;
        CREATE USER site IDENTIFIED BY 'made-up' REQUIRE X509; CREATE USER other IDENTIFIED BY 'made-up';
        CREATE TABLE note (n INT); INSERT INTO note VALUES (1); CREATE SEQUENCE tickets;
        CREATE DEFINER = site VIEW total AS SELECT SUM(n) FROM note; GRANT ALL ON my_site.* TO site;
        CREATE DEFINER = site TRIGGER doubled BEFORE INSERT ON note FOR EACH ROW SET NEW.n = 2 * NEW.n;
        """

    @Test func `the application logs in to the copy's database, and its writes stay there`() async throws {
        let accounts = [
            StackDatabases.Account(name: "site", writes: ["my_site"]), .init(name: "other", writes: ["other"]),
        ]
        let databases = try #require(
            StackDatabases([BackupItem(.database, "my_site")], accounts: accounts, address: "")
        )
        try await LocalMariaDB.with { real in
            #expect(try await real.run(Self.schema).succeeded)
            try await LocalMariaDB.with { temporary in
                var (paths, places) = (CopyPaths("site-copy"), JobPlaces())
                paths.directory = temporary.directory.path
                places.databaseSocket = real.socket
                try FileManager.default.createSymbolicLink(atPath: paths.mariaDB, withDestinationPath: paths.directory)
                let context = JobContext(
                    request: BackupJobRequest(.tidy, host: "a", volumes: nil, places: places),
                    log: JobLog { _ in }
                )
                let database = CopyMariaDB(databases: databases, paths: paths, context: context)
                try await database.fill(from: [])
                let login = ["--no-defaults", "--user=site", "--password=made-up", "--database=my_site"]
                let before = try await database.fingerprint()
                #expect(
                    try await temporary.run("SELECT *, @@collation_database FROM total", as: login).lines == [
                        "1\tlatin1_german1_ci"
                    ]
                )
                #expect(try await database.fingerprint() == before)
                #expect(
                    try await temporary.run("INSERT INTO note VALUES (2); SELECT * FROM total", as: login).lines == [
                        "5"
                    ]
                )
                #expect(try await database.fingerprint() != before)
                #expect(try await temporary.run("SELECT user FROM mysql.user WHERE user = 'other'").lines == [])
            }
            #expect(try await real.run("SELECT * FROM my_site.total").lines == ["1"])
        }
    }
}
