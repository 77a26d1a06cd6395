import Estate
import Hosts
import Planning
import TestSupport
import Testing

@testable import Migration

@Suite(.patientTimeouts) struct `The databases of an old server` {
    private func passwords(withHash hash: String, spelled literal: String) -> [String] {
        let databases = OldDatabases(["guest\tsize\t\t1", "guest\tuser\tguest@localhost\t\(hash)"])
        let settings = "<?php // It's here.\n$db = new mysqli('localhost', 'guest', \(literal), 'guest');"
        return databases.logins(in: [settings]).map(\.password)
    }

    @Test func `a password is found behind the escapes of PHP and Perl`() {
        let spellings = [#"'it\'s$#mine'"#: "it's$#mine", #""a\$b\"c\@d""#: #"a$b"c@d"#, #"'a\b\\'"#: #"a\b\"#]
        for (literal, password) in spellings {
            #expect(passwords(withHash: Digest.nativePassword(password), spelled: literal) == [password])
        }
    }

    @Test func `a password is found by the salted hash of MySQL 8`() {
        // This is hashcat's published example for its mode 7401.
        let hash =
            "24412430303524F9CC98CE08892924F50A213B6BC571A2C11778C5"
            + "625479393559393965414D45316477456B484F41316E64484742577A2E3162785353526B7554584647562F"
        #expect(passwords(withHash: hash, spelled: "'hashcat'") == ["hashcat"])
        #expect(SaltedPasswordHash(hex: hash)?.matches("other") == false)
    }

    @Test func `moving from MySQL needs a decision`() {
        #expect(OldDatabases(["\tserver\t8.0.36\t0"]).findings(of: ["a"]).map(\.decisionName) == ["mysql"])
        #expect(OldDatabases(["\tserver\t10.3.39-MariaDB\t0"]).findings(of: ["a"]).isEmpty)
    }

    @Test func `the character set and time zone are carried over, or need a decision`() {
        func server(_ characterSet: String, _ zone: String) -> OldDatabases {
            OldDatabases([
                "\tdefault\tcharacter_set\t\(characterSet)", "\tdefault\ttime_zone\tSYSTEM",
                "\tdefault\tsystem_zone\t\(zone)",
            ])
        }
        let german = server("latin1", "Europe/Berlin")
        #expect(german.userSettings == ["character_set": "latin1", "timezone": "Europe/Berlin"])
        #expect(german.findings(of: ["a"]).map(\.decisionName) == [nil, nil])
        #expect(server("utf8mb4", "Etc/UTC").findings(of: ["a"]).isEmpty)
        let japanese = server("sjis", "Japan")
        #expect(japanese.userSettings.isEmpty)
        #expect(japanese.findings(of: ["a"]).map(\.decisionName) == ["database-character-set", "database-timezone"])
    }

    @Test(arguments: [
        ("10.11.6-MariaDB", "", "", false), ("10.11.6-MariaDB", SQLMode.standard.text, nil, false),
        ("10.11.6-MariaDB", "ANSI_QUOTES", nil, true), ("8.0.36", "ONLY_FULL_GROUP_BY,STRICT_TRANS_TABLES", nil, false),
    ])
    func `the SQL mode is carried over, or its decision names the remedy`(
        version: String,
        mode: String,
        setting: String?,
        needsDecision: Bool
    ) {
        let databases = OldDatabases(["\tserver\t\(version)\t0", "\tdefault\tsql_mode\t\(mode)"])
        #expect(databases.userSettings["sql_mode"] == setting)
        let decision = databases.findings(of: ["a"]).first { $0.decisionName == "database-sql-mode" }
        #expect((decision?.problem.contains("SET sql_mode = '\(mode)'") ?? false) == needsDecision)
    }

    @Test func `accounts of an early MariaDB are read from the old column, and are not locked`() async throws {
        let files = try ScratchDirectory(["etc/trivet-moving/guest.sh": ""])
        let client = """
            #!/bin/sh
            case "$*" in
                *'SELECT VERSION()') echo 10.3.39-MariaDB ;;
                *'host), password'*) printf 'guest\\tuser\\tguest@localhost\\t*AB\\n' ;;
                *ACCOUNT*) exit 1 ;;
            esac
            """
        try files.write(["mariadb": client], mode: "0755")
        let path = "ROOT=\(files.path) PATH=\(files.path):$PATH\n"
        let rows = try await Shell.check(Command("sh", ["-c", path + MovePlan.reading("databases")])).lines
        #expect(OldDatabases(rows).databases(of: "guest@localhost") == ["guest"])

        var plan = MovePlan()
        plan.accounts = ["guest@localhost"]
        let script = path + plan.oldScript(of: "guest", names: [], root: files.path)
        for action in ["LOCK", "UNLOCK"] {
            #expect(try await Shell.run(Command("sh", ["-c", script, "sh", "accounts", action])).succeeded)
        }
    }

    @Test func `a replica that an earlier version started has no list of tables`() {
        #expect(ReplicationFilter(database: "forum", status: ["Replicate_Wild_Do_Table": "forum.%"]) == nil)
    }

    @Test func `a table's name cannot widen the replication filter`() {
        let tables = ["post", "a,shop.orders", "a\ninit_file=b"].compactMap {
            DatabaseTable(row: [$0, "BASE TABLE", "InnoDB"])
        }
        let filter = ReplicationFilter(database: "forum", allowing: tables)
        #expect(filter.tables == ["post"])
        #expect(filter.omitted(from: tables).count == 2)
    }

    @Test(arguments: [
        ("innodb_ft_min_token_size", "2", true), ("group_concat_max_len", "8000000", true),
        ("lower_case_table_names", "1", true), ("init_connect", "SET NAMES latin1", true),
        ("max_allowed_packet", "1073741824", true), ("max_allowed_packet", "67108864", false),
        ("innodb_buffer_pool_size", "1073741824", false), ("expire_logs_days", "10", false),
        ("collation_server", "utf8mb4_general_ci", false), ("bind_address", "127.0.0.1", false),
    ])
    func `a setting needs a decision unless it cannot change a result`(name: String, value: String, asks: Bool) {
        let findings = OldDatabases(["\tsetting\t\(name)\t\(value)"]).findings(of: ["shop"])
        #expect(findings.compactMap(\.decisionName).count == (asks ? 1 : 0))
    }

    @Test(arguments: [
        ("group_concat_max_len", "8000000", #"add `group_concat_max_len: "8000000"` under `database.settings`"#),
        ("tx_isolation", "READ-COMMITTED", #"add `transaction_isolation: "READ-COMMITTED"`"#),
        ("init_connect", "SET NAMES latin1", "see docs/guides/migrate-server.md"),
    ])
    func `a setting is proposed for the estate file if it is allowed there`(name: String, value: String, text: String) {
        let findings = OldDatabases(["\tsetting\t\(name)\t\(value)"]).findings(of: ["shop"])
        #expect(findings.contains { $0.problem.contains(text) })
    }
}
