import Estate
import Testing

@testable import Migration

@Suite struct `A site on the old server's own PostgreSQL` {
    private var sample: ApacheServerSample

    init() {
        sample = ApacheServerSample()
        sample["host", "zone"] = "UTC"
        sample["host", "locales"] = "de_DE.UTF-8 UTF-8"
        sample["path", "/var/www/a"] = "code\t/var/www/a/db.php\nservice\tpostgres at port 5432\t/var/www/a/db.php"
        sample["postgres", "5432"] = "15\nmain\n/var/lib/postgresql/15/main"
        sample["postgres-settings", "5432"] = """
            external_pid_file = '/var/run/postgresql/15-main.pid'
            ssl = on
            timezone = 'Europe/Berlin'
            include_dir = 'conf.d'
            """
    }

    @Test func `gets a Compose file with the cluster's settings, which the decision's steps turn on`() throws {
        let adoption = try sample.adoption()
        for fact in [
            "stacks/a/postgres.yaml", "postgresql@15-main.service", "/var/lib/postgresql/15/main", "a_postgres",
        ] {
            #expect(adoption.decisionTexts.contains(fact))
        }
        for setting in ["postgres:15-bookworm", "LOCAL_SERVICES", "de_DE.UTF-8", "pg_isready"] {
            #expect(adoption[file: "postgres.yaml"].contains(setting))
        }
        #expect(adoption[file: "postgres.conf"].hasPrefix("timezone = 'Europe/Berlin'\nlisten_addresses"))

        let text = adoption.estateText.replacing("compose.yaml", with: "compose.yaml\n      - stacks/a/postgres.yaml")
        let result = EstateCheck.check(
            estateText: text,
            file: "trivet.yaml",
            files: FileSource(adoption.files),
            secretNames: Set(adoption.secrets.keys),
            values: adoption.secrets
        )
        #expect(result.faults == [])
        #expect(result.estate?.stacks.first?.overrides == ["stacks/a/postgres.yaml"])
    }

    @Test(arguments: [
        "postgres pg_dump birds | gzip > /var/backups/birds.sql.gz", "anna pg_dump birds > /var/www/a/birds.sql",
        "root su postgres -c pg_dumpall > /var/backups/all.sql",
    ])
    func `has its backup job disabled by the move, with a decision`(job: String) throws {
        var sample = sample
        sample["program", "pg_dump"] = "postgresql-client-common optional"
        sample["cron", "/etc/cron.d/birds"] = "30 3 * * * \(job)"
        let adoption = try sample.adoption()
        #expect(adoption[file: "moving.json"].contains("30 3 * * * \(job)"))
        #expect(adoption.decisionTexts.contains("needs postgres, so the move disables it"))
    }

    @Test func `leaves a backup enabled that also saves another site`() throws {
        var sample = sample
        sample["web", "apache"]? += ApacheServerSample.neighbour
        sample["cron", "/etc/cron.d/all"] = "30 3 * * * postgres pg_dumpall > /srv/a.sql; tar cf /srv/b.tar /var/www/b"
        let adoption = try sample.adoption()
        #expect(!adoption[file: "moving.json"].contains("30 3 * * *"))
        #expect(adoption.decisionTexts.contains("could then empty its last backup"))
    }

    @Test func `has a decision for a job that copies the cluster's files, which stays enabled`() throws {
        var sample = sample
        sample["cron", "/etc/cron.d/all"] = "30 3 * * * root tar czf /var/backups/a.tgz /etc /var/lib/postgresql"
        let adoption = try sample.adoption()
        #expect(!adoption[file: "moving.json"].contains("30 3 * * *"))
        #expect(adoption.decisionTexts.contains("no longer sees the current data of a"))
    }
}
