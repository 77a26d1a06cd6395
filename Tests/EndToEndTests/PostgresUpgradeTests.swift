import FoundationEssentials
import Hosts
import Planning
import Testing

extension EndToEnd.PostgresVersions {
    @Test func `a minor version rolls through the members while rows are written`() async throws {
        let estate = try await PostgresEstate.existingOrNew()
        let lab = estate.lab
        for host in lab.names {
            try await lab.output(on: host, Self.olderPackages)
            try await lab.succeed("db", "restart", host, "--postgres")
        }
        try await estate.returnsToHealth()
        try await estate.ledger(on: "osprey") {
            try await lab.succeed("host", "upgrade", "--all", "--yes", "--force").says("postgresql-17", "~older")
        }
        try await lab.onAll("! dpkg-query -W | grep '~older' && ! grep -ls 'postgresql.*(deleted)' /proc/[0-9]*/maps")
        try await estate.returnsToHealth()
        try await lab.trivet("plan", "--exit-code").expect(0)
    }

    @Test func `a server goes from Debian 12 to 13, and takes its databases from version 15 to 17`() async throws {
        let lab = try await Labs.up(Labs.older, "--hosts", "1", "--release", "bookworm")
        let extensions = "[earthdistance, pg_stat_statements, postgis, unaccent]"
        try lab.append(
            "monitoring: off\npostgres: { databases: { forum: { password: !secret db, extensions: \(extensions) } } }\n"
        )
        try await lab.succeed("init")
        try await lab.succeed("secret", "set", "db", input: PostgresEstate.password)
        try await lab.succeed("apply", "--yes")
        let ask = { (sql: String) in
            try await lab.output(
                on: "kestrel",
                "PGPASSWORD=\(PostgresEstate.password) psql -At -h 10.77.255.1 -c \"\(sql)\" forum forum"
            )
        }
        _ = try await ask(Self.sortedWords + "CREATE TABLE languages (name regconfig);")
        let index = "SELECT pg_relation_filenode('words_word_key')"
        let oldIndex = try await ask(index)
        try await Vault.beside(lab) { vault in
            try lab.append("backup: \(vault.place)\n")
            try await lab.succeed("backup", "init", "--yes")
            try await installDebian13(on: "kestrel", of: lab)
            let started = try await ask("SELECT pg_postmaster_start_time()")
            try await lab.trivet("apply", "--yes", timeout: 900).expect(1).says(
                "keeps running",
                "public.languages.name"
            )
            #expect(try await ask("SELECT pg_postmaster_start_time()") == started)

            _ = try await ask("DROP TABLE languages; INSERT INTO words VALUES ('Öl')")
            try await lab.trivet("apply", "--yes", timeout: 900).expect(1).says("keeps running", "function \"plain\"")
            _ = try await ask("ALTER FUNCTION plain SET search_path = public")
            try await lab.succeed("apply", "--yes").says("upgrade PostgreSQL from 15 to 17")
            try await lab.succeed("host", "resume", "kestrel")
            #expect(try await ask("SHOW server_version").hasPrefix("17."))
            #expect(try await ask("SELECT string_agg(word, ' ' ORDER BY word) FROM words") == "Ähre Öl Zug")
            #expect(try await ask("SELECT count(shared_blk_read_time) > 0 FROM pg_stat_statements") == "t")
            #expect(try await ask(index) != oldIndex)
            #expect(try await ask("SELECT ST_AsText(place) FROM words WHERE plain(word) = 'Ol'") == "POINT(1 2)")
            try await lab.becomesWell(within: .seconds(120))
            try await lab.trivet("plan", "--exit-code").expect(0)
            try await lab.succeed("restore", "forum", "--as", "earlier", "--yes")
            try await lab.succeed("db", "shell", "earlier", input: "TABLE words").says("Öl")
        }
        try await Labs.down(Labs.older)
    }

    private static let sortedWords = """
        CREATE COLLATION german (provider = icu, locale = 'de');
        CREATE TABLE words (word text COLLATE german UNIQUE, place geometry DEFAULT ST_Point(1, 2));
        CREATE FUNCTION plain(t text) RETURNS text LANGUAGE sql IMMUTABLE AS 'SELECT unaccent(t)';
        CREATE INDEX ON words (plain(word)); INSERT INTO words VALUES ('Zug'), ('Ähre');
        """

    /// Follows the manual up to the second apply.
    private func installDebian13(on host: String, of lab: TestLab) async throws {
        let guide = try String(contentsOfFile: "\(UnderTest.project)/docs/guides/maintain-hosts.md", encoding: .utf8)
        let commands = try #require(guide.firstMatch(of: /(?s)Install Debian 13\n.*?```sh\n(.*?)```/)).1
        try await lab.succeed("host", "drain", host, "--force")
        try await lab.on(host, "set -e\n\(commands)", timeout: 1800).expect(0)
        try await lab.succeed("apply", "--yes", "--only", "volumes")
        try await lab.succeed("host", "reboot", host, "--force")
    }

    /// Installs the same packages under a lower version. `dpkg -i` ends their hold, so they are held again.
    private static let olderPackages = """
        packages='postgresql-17 postgresql-client-17 patroni etcd-server'
        cd $(mktemp -d) && chmod 755 . && apt-get -qq update && apt-get -qq download $packages || exit
        for package in *.deb; do
            dpkg-deb -R $package tree && sed -i 's/^Version: .*/&~older/' tree/DEBIAN/control &&
            dpkg-deb -Znone -b tree older-$package > /dev/null && rm -r tree || exit
        done
        DEBIAN_FRONTEND=noninteractive dpkg -i --force-downgrade,confold older-*.deb && apt-mark hold $packages
        """
}
