import Estate
import Glibc
import Hosts
import Planning
import TestSupport
import Testing

@testable import Migration

/// Runs the real inventory on directories, and adopts the sites in them.
@Suite(.patientTimeouts) struct `The home of a site` {
    private typealias Sample = ApacheServerSample

    private func inventory(of roots: [String], logs: String = "", listener: String = "sshd 22", hook: String = "")
        async throws -> Sample
    {
        let server = "listeners() { echo \(listener); }; push_hooks() { echo \(hook); }; "
        let script = MovePlan.reading(server + "site_paths 2> /dev/null; tell end '' < /dev/null")
        let result = try await Shell.run(Command("sh", ["-c", script], input: roots.joined(separator: "\n") + "\n"))
        let hosts = zip(["a", "b"], roots).map { Sample.host($0, "DocumentRoot \($1)\n\(logs)") }
        var sample = Sample()
        sample.old.found.merge(try #require(OldServer(result.output)).found) { _, found in found }
        sample["web", "apache"] = hosts.joined()
        return sample
    }

    @Test func `is the project around a link to a release, without the web server's logs`() async throws {
        let files = try ScratchDirectory([
            "app/releases/2/public/index.php": "<?php", "app/common/.env": "A=1", "app/logs/error.log": "",
        ])
        try files.link("app/current", to: "releases/2")
        try files.link("app/releases/2/.env", to: "../../common/.env")
        let sample = try await inventory(
            of: [files["app/current/public"]],
            logs: "ErrorLog \(files["app/logs/error.log"])"
        )
        let site = try sample.application()
        #expect(site.copiedPaths == [files["app"]])
        #expect(site.plan.folders.first?.excluded == ["logs/error.log"])
        #expect(site.decisionNames == [])
        #expect(!site[file: "Dockerfile"].contains("ln -s \(files.path)"))
    }

    @Test func `keeps its real path, and the image has the link that leads there`() async throws {
        let files = try ScratchDirectory([
            "disk/app/public/index.php": "<?php", "disk/app/vendor/a.php": "", "www/a": "",
        ])
        try files.link("www/site", to: files["disk/app/public"])
        let site = try await inventory(of: [files["www/site"]]).application()
        #expect(site.copiedPaths == [files["disk/app"]])
        #expect(site.directories.contains(files["www/site"]))
        #expect(site[file: "Dockerfile"].contains("ln -s \(files["disk/app/public"]) \(files["www/site"])"))
    }

    @Test(.enabled(if: geteuid() == 0, "needs root"))
    func `includes a neighbour that only its code can write to, and asks about one that another site can use`()
        async throws
    {
        let files = try ScratchDirectory([
            "a/index.php": "<?php", "b/index.html": "", "photos/1.jpg": "", "notes/a": "",
        ])
        try await Shell.check(Command("sh", ["-ec", "chmod -R a+rX \"$0\"; chown www-data \"$0/photos\"", files.path]))
        let alone = try await inventory(of: [files["a"], files["b"]]).application()
        #expect(alone.copiedPaths == [files["a"], files["photos"]])
        #expect(alone.decisionNames == [])

        try files.write(["b/index.php": "<?php"])
        let contested = try await inventory(of: [files["a"], files["b"]]).application()
        #expect(contested.copiedPaths == [files["a"]])
        #expect(contested.decisionTexts.contains("This site and others can write to \(files["photos"])"))

        try files.write(["b/index.php": "<?php readfile('../photos/1.jpg');"])
        #expect(try await inventory(of: [files["a"], files["b"]]).application().decisionNames == [])
    }

    @Test func `comes with the packages of the programs that its code calls`() async throws {
        let files = try ScratchDirectory([
            "a/public/index.php":
                "<?php $command = \"rsync -a $from $to\"; shell_exec($command); $pdo->exec('restic -v');",
            "a/public/plain.php": "<?php echo 'age -1';",
            "a/public/list.php": "<?php exec('rclone lsd'); exec('bin/t.sh');",
            "a/public/bin/t.sh": "nmap --version\n",
            "a/public/cgi-bin/now": "#!/bin/sh\nv=$(git log | head -n 1)\n",
        ])
        let site = try await inventory(of: [files["a/public"]]).application()
        let words = Set(site[file: "Dockerfile"].split(whereSeparator: \.isWhitespace))
        #expect(words.isSuperset(of: ["rsync", "git", "rclone", "nmap"]))
        #expect(words.isDisjoint(with: ["age", "coreutils"]))
    }

    @Test func `is one stack for sites that share a directory or a database`() throws {
        var sample = Sample(global: Sample.host("b", "DocumentRoot /var/www/b\nAlias /pictures /var/www/a/pictures"))
        sample.addDirectories("/var/www/a/pictures")
        sample.addDatabase()
        sample["file", "/var/www/b/config.php"] = Sample.login
        let adoption = try sample.adoption()
        let estate = try #require(EstateReader.read(adoption.estateText, file: "").value)
        #expect(
            estate.stacks.flatMap(\.routes).map { "\($0.hostName) \($0.service)" } == ["a.example web", "b.example b"]
        )
        #expect(adoption.entries.map(\.state) == ["ready"])
        #expect(adoption[file: "compose.yaml"].ranges(of: "files:/var/www/a").count == 2)
        #expect(adoption[file: "b-site.conf"].contains("Alias /pictures"))
        #expect(estate.database?.databases.map(\.name) == ["notes"])
    }

    @Test func `may have several databases with one user`() throws {
        var sample = Sample()
        sample.addDatabase()
        let rows = (sample["sql", "all"] ?? "") + "\nnotes\twriter\tnotes@%\t"
        sample["sql", "all"] = rows + "\n" + rows.replacing("notes\t", with: "archive\t")
        sample["file", "/var/www/a/config.php"] = Sample.login + " $db->select_db('archive');"
        let database = try #require(EstateReader.read(try sample.adoption().estateText, file: "").value?.database)
        #expect(database.databases.map(\.name) == ["archive", "notes"])
        #expect(database.users.map(\.writes) == [["archive", "notes"]])
    }

    @Test func `is ready with Debian's configuration of PHP-FPM`() throws {
        var sample = Sample(global: "SetHandler \"proxy:unix:/run/php/php8.2-fpm.sock|fcgi://localhost\"")
        sample["exists", "/run/php/php8.2-fpm.sock"] = ""
        sample["file", "/etc/php/8.2/fpm/pool.d/www.conf"] = "[www]\nuser = www-data\nlisten = /run/php/php8.2-fpm.sock"
        #expect(try sample.adoption().entries.map(\.state) == ["ready"])
    }

    @Test(arguments: [
        ("", true), ("Redirect permanent / https://a.example/", false), ("DocumentRoot /var/www/html", false),
    ])
    func `keeps responding over plain HTTP unless it has redirected`(rule: String, servesHTTP: Bool) throws {
        let sample = Sample(site: rule, global: Sample.host("a", "DocumentRoot /var/www/a\nSSLEngine on", at: "*:443"))
        #expect(try sample.adoption().estateText.contains("http: true") == servesHTTP)
    }

    @Test(arguments: [
        ("http://127.0.0.1:8000/", "apache2 passes its requests to gunicorn at port 8000"),
        ("unix:/run/a.sock|http://a/", "it has no document root and no local port"),
    ])
    func `is missing for a program behind a proxy, which is listed with its next step`(target: String, reason: String)
        throws
    {
        var old = Sample().old
        old.found["web"]?["apache"] = Sample.host("polls", "ProxyPass / \(target)")
        old.found["host"]?["ports"] = "gunicorn 8000"
        let estate = try #require(EstateReader.read(AdoptionTests.text, file: "").value)
        let adoption = Adoption(
            old,
            login: "old",
            estate: estate,
            text: AdoptionTests.text,
            source: FileSource([:]),
            secrets: [:]
        )
        #expect(adoption.entries.map(\.routes) == [["polls.example"]])
        #expect(adoption.entries.first?.state.hasPrefix("not added: \(reason)") == true)
    }

    @Test(.enabled(if: geteuid() == 0, "needs root"))
    func `includes a distant directory to which any of its scripts writes`() async throws {
        let files = try ScratchDirectory(["www/a/index.php": "<?php", "disk/lib/photos/1.jpg": ""])
        let photos = files["disk/lib/photos"]
        try files.write(["www/a/lib/deep/er/save.php": "<?php copy($upload, '\(photos)/cam_' . time());"])
        try await Shell.check(
            Command("sh", ["-ec", "chmod -R a+rX \"$0\"; chown www-data \"$1\"", files.path, photos])
        )
        let site = try await inventory(of: [files["www/a"]]).application()
        #expect(site.copiedPaths.contains(photos))
        #expect(site.decisionNames == [])
    }

    @Test func `asks about a file of any name that it reads, but not about those of the system`() async throws {
        let files = try ScratchDirectory(["keys/ledger/signing.key": "1"])
        try files.write([
            "www/a/.env": "SIGNING_KEY=\(files["keys/ledger/signing.key"])",
            "www/a/index.php": """
            <?php $all = ['/etc/hosts', '/etc/resolv.conf', '/dev/urandom', '/usr/bin/env', '/var/lib/dpkg', '/no/such'];
            // '\(files["keys"])'
            """,
        ])
        let site = try await inventory(of: [files["www/a"]]).application()
        #expect(site.decisionNames == [MoveDecision.name("path", for: files["keys/ledger/signing.key"])])
    }

    @Test func `has the package of a data file that its code names`() async throws {
        let files = try ScratchDirectory(["www/a/index.php": "<?php readfile('/usr/share/common-licenses/GPL-3');"])
        let site = try await inventory(of: [files["www/a"]]).application()
        #expect(site[file: "Dockerfile"].contains("base-files"))
    }

    @Test(arguments: [
        (".env", "REDIS_HOST=127.0.0.1", true), ("lib/count.php", "<?php fsockopen('localhost', 6379);", true),
        ("lib/count.php", "<?php $redis->connect('127.0.0.1');", true), ("lib/count.php", "<?php $max = 6379;", false),
    ])
    func `asks about a local service to which it connects`(file: String, text: String, asks: Bool) async throws {
        let files = try ScratchDirectory(["www/a/index.php": "<?php", "www/a/\(file)": text])
        let site = try await inventory(of: [files["www/a"]], listener: "redis-server 6379").application()
        #expect(site.decisionTexts.contains("redis-server at port 6379") == asks)
    }

    @Test(arguments: [
        ("<?php class Db { function open() { return DB_TYPE == 'pgsql' ? 1 : 2; } }\n// Or MySQL.", true, false),
        ("<?php $type = 'pgsql'; // or mysql", false, true), ("<?php $type = 'pgsql';", true, true),
        ("<?php new mysqli(); pg_connect('host=localhost dbname=birds');", true, true),
    ])
    func `asks about PostgreSQL unless it only offers that, and has a MariaDB login`(
        text: String,
        hasLogin: Bool,
        asks: Bool
    ) async throws {
        let files = try ScratchDirectory(["www/a/config.php": hasLogin ? Sample.login : "<?php", "www/a/db.php": text])
        var sample = try await inventory(of: [files["www/a"]], listener: "postgres 5432")
        sample.addDatabase()
        #expect(try sample.application().decisionTexts.contains("postgres at port 5432") == asks)
    }

    @Test(arguments: [("www/a", true), ("other/a", false)])
    func `includes the repository whose hook deploys it`(target: String, isIncluded: Bool) async throws {
        let files = try ScratchDirectory(["www/a/index.html": "", "home/deploy/blog.git/config": ""])
        let hook = "home/deploy/blog.git/hooks/post-receive"
        try files.write([hook: "#!/bin/sh\nGIT_WORK_TREE=\(files[target]) git checkout -f main\n"])
        let site = try await inventory(of: [files["www/a"]], hook: files[hook]).application()
        #expect(site.copiedPaths.contains(files["home/deploy/blog.git"]) == isIncluded)
        #expect(site[file: "Dockerfile"].contains(" git") == isIncluded)
    }
}
