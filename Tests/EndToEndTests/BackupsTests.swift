import FoundationEssentials
import Hosts
import Planning
import Testing

/// What is gone comes back.
extension EndToEnd.Backups {
    @Test func `a database and a volume are saved and restored, and the recovery sheet opens the backups`() async throws
    {
        let lab = try await Labs.shared.weather()
        try await Vault.beside(lab) { vault in
            try await lab.restoring { try await lab.saveAndRestoreCopies(in: vault) }
        }
    }

    @Test func `a rotation ends the old access to the backups, and the hosts and the sheet keep theirs`() async throws {
        let lab = try await Labs.shared.weather()
        try await Vault.beside(lab) { vault in
            try await lab.restoring {
                try lab.write("trivet.yaml", try lab.read("trivet.yaml") + "\nbackup: \(vault.place)\n")
                try await lab.trivet("backup", "init", "--yes", timeout: 300).expect(0)
                try await lab.trivet("backup", "run", timeout: 300).expect(0)
                let sheet = try await lab.trivet("backup", "sheet").expect(0).lines
                let line = try #require(sheet.first { $0.contains("AGE-SECRET-KEY-1") })
                let old = try await lab.on("kestrel", "tar -C /etc/trivet -c backup | base64 -w 0").expect(0).lines[0]

                try await lab.rotate("backup", "rotate").expect(0).says("refuses the old SSH key")

                try await lab.trivet("plan").expect(0).says("Nothing to do")
                try await lab.trivet("backup", "run", "blog", timeout: 120).expect(0)
                try await lab.trivet("backup", "sheet", "--check", input: "\(line)\n").expect(0).says(
                    "as they were applied"
                )
                try await expectRefusal(ofOldLogin: old, in: lab)
            }
        }
    }

    @Test func `hosts make backups, and lost data is restored beside the current data`() async throws {
        let lab = try await Labs.shared.weather()
        try await Vault.beside(lab) { vault in
            try await lab.restoring {
                try lab.write("trivet.yaml", try lab.read("trivet.yaml") + "\nbackup: \(vault.place)\n")
                try await lab.trivet("backup", "init", "--yes", timeout: 300).expect(0).says("The hosts now back up to")
                try await lab.trivet("backup", "run", timeout: 300).expect(0).says("saved:", "of it new")
                try await lab.trivet("backup").expect(0).says(
                    "everything is backed up",
                    "db/blog",
                    "volume/site_readings",
                    "registry"
                )
                try await lab.trivet("backup", "status", "--format", "json").expect(0).says("blog")
                try await lab.trivet("backup", "list", "blog", "--format", "json").expect(0).says("blog")
                try await lab.trivet("backup", "sheet", "--html").expect(0).says("AGE-SECRET-KEY-1")
                // All that the estate's file names, or nobody could apply it again.
                let named = "grep '\"lab-authority.pem\" : \"-----BEGIN' /etc/trivet/backup/estate.json"
                try await lab.on("kestrel", named).expect(0)
                let pages = try await lab.ask("SELECT COUNT(*) FROM blog.wp_posts", on: "merlin")

                try await lab.trivet("restore", "blog", "--as", "blog_before", "--yes", timeout: 120).expect(0)
                #expect(try await lab.ask("SELECT COUNT(*) FROM blog_before.wp_posts", on: "osprey") == pages)
                try await lab.trivet("restore", "blog", "--as", "blog_before", "--yes", timeout: 120).expect(1).says(
                    "blog_before already exists"
                )
                try await lab.say("DROP DATABASE blog_before", on: "merlin")

                try await restoreToAMoment(in: lab)

                try await lab.trivet("restore", "site_readings", "--as", "readings_before", "--yes", timeout: 120)
                    .expect(0)
                let compare =
                    "cd /srv/trivet/volumes && ls -A readings_before | grep . && stat -c '%u %a' site_readings readings_before"
                let owners = try await lab.on("osprey", compare).expect(0).lines.suffix(2)
                #expect(Set(owners).count == 1)
                try await lab.trivet("volume", "remove", "readings_before", "--yes").expect(0)
                try await lab.on("kestrel", "ls /srv/trivet/volumes/site_readings/.snap | grep backup").expect(1)

                try await replace(in: lab)

                // A server that shows another key gets nothing.
                try await vault.changeKey()
                // ssh's own reason is not always among restic's words; the next command names the remedy.
                let refused = try await lab.trivet("backup", "run", "blog", timeout: 120).expect(1).words
                #expect(refused.contains("Host key verification failed") || refused.contains("start the sftp session"))
                try await lab.trivet("backup", "init", "--yes").expect(1).says("trivet trust backup --replace")
            }
        }
    }

    /// A restore includes the changes after the backup, up to a mistake. Other databases' users and events do not stop it.
    private func restoreToAMoment(in lab: TestLab) async throws {
        let others =
            "CREATE EVENT almanac_x.e ON SCHEDULE EVERY 1 DAY DO DO 0; DROP DATABASE almanac_x; DROP USER x@'%'"
        try await lab.say("CREATE DATABASE almanac_x; CREATE USER x@'%'; \(others)", on: "merlin")
        try await lab.say("CREATE TABLE blog.guests AS SELECT seq AS id FROM blog.seq_1_to_500", on: "merlin")
        try await lab.say("UPDATE blog.guests SET id = id + 1000; DO SLEEP(1.1)", on: "merlin")
        let moment = try await lab.on("merlin", "date +%s").expect(0).lines[0]
        try await lab.say("DROP TABLE blog.guests", on: "kestrel")
        try await lab.trivet(
            "restore",
            "blog",
            "--at",
            "@\(moment)",
            "--as",
            "blog_then",
            "--yes",
            timeout: 120
        )
        .expect(0).says("and the changes since")
        #expect(
            try await lab.ask("SELECT MIN(id), COUNT(*) FROM blog_then.guests", on: "osprey") == "1001\t500"
        )
        try await lab.say("DROP DATABASE blog_then", on: "merlin")
    }

    /// What a mistake or somebody who broke in has ruined makes way for what was saved, and could come back.
    private func replace(in lab: TestLab) async throws {
        let posts = try await lab.ask("SELECT COUNT(*) FROM blog.wp_posts", on: "merlin")
        let good = try await lab.on("merlin", "sleep 1.1; date +%s; sleep 1.1").expect(0).lines[0]
        try await lab.say("DELETE FROM blog.wp_posts; UPDATE blog.wp_users SET user_login = 'new'", on: "kestrel")
        let said = try await lab.trivet("restore", "blog", "--table", "wp_posts", "--replace", "--yes").expect(0).words
        #expect(try await lab.ask("SELECT COUNT(*) FROM blog.wp_posts", on: "osprey") == posts)
        #expect(try await lab.ask("SELECT MIN(user_login) FROM blog.wp_users", on: "osprey") == "new")
        let undo = try #require(said.split(separator: "`").first { $0.hasPrefix("trivet db replace") })
        let words = undo.split(separator: " ").dropFirst().map(String.init)
        try await lab.run(words + ["--yes"]).expect(0)
        #expect(try await lab.ask("SELECT COUNT(*) FROM blog.wp_posts", on: "osprey") == "0")
        // Each replacement is saved at once, and with it the mistake.
        try await lab.trivet("restore", "blog", "--at", "@\(good)", "--replace", "--yes", timeout: 300).expect(0)
        let both = "SELECT COUNT(*), (SELECT MIN(user_login) FROM blog.wp_users) FROM blog.wp_posts"
        #expect(try await lab.ask(both, on: "merlin") == "\(posts)\tadmin")
        #expect(try await lab.ask("blog.weather.example", edge: "osprey").code == 200)
        let leftovers = try await lab.ask("SHOW DATABASES LIKE 'blog\\_%'", on: "merlin").split(separator: "\n")
        try await lab.say(leftovers.map { "DROP DATABASE `\($0)`;" }.joined(), on: "merlin")

        let place = "/var/lib/station"
        let inside = "docker exec $(docker ps -q --filter name=site_station | head -n 1) sh -c"
        func station() async throws -> String { try #require(try await lab.places(of: "site_station").first) }
        try await lab.on(try await station(), "\(inside) 'echo well > \(place)/kept'").expect(0)
        try await lab.trivet("backup", "run", "site_readings", timeout: 120).expect(0)
        let ruin = "for file in \(place)/*; do echo pay > $file; done; rmdir \(place)/.snap/*"
        _ = try await lab.on(try await station(), "\(inside) '\(ruin)'")
        try await lab.on(try await station(), "\(inside) 'cat \(place)/kept'").expect(0).says("pay")
        try await lab.trivet("restore", "site_readings", "--replace", "--yes").expect(0).says(
            "site_station is stopped",
            "site_station is running again"
        )
        try await lab.on(try await station(), "\(inside) 'cat \(place)/kept'").expect(0).says("well")
        let old = try await lab.trivet("volume", "list").expect(0).lines.compactMap { $0.split(separator: " ").first }
            .first { $0.hasPrefix("site_readings_replaced") }
        try await lab.trivet("volume", "remove", String(try #require(old)), "--yes").expect(0)
    }

    /// The worst day: no host, no directory, no key; one line on paper and the address.
    @Test func `a completely lost estate is restored from its recovery sheet`() async throws {
        var lab = try await Labs.up(Labs.lost, "--hosts", "1")
        try await Vault.beside(lab) { vault in
            try await applyForum(to: lab, savingAt: vault)
            let image = "docker service inspect --format '{{.Spec.TaskTemplate.ContainerSpec.Image}}' hello_web"
            let deployed = try await lab.on("kestrel", image).expect(0).lines
            // Another one of the same name, which is not deployed.
            try await lab.on("kestrel", "bash /root/image").expect(0)
            let certificate = "/var/lib/caddy/trivet/certificates/ca/hello.example/hello.example.crt"
            try await lab.on("kestrel", "install -D /dev/null \(certificate)").expect(0)
            try await lab.prepareLedger(on: "kestrel")
            try await lab.say("INSERT INTO forum.ledger SELECT seq FROM forum.seq_1_to_5000", on: "kestrel")
            let file = "/srv/trivet/volumes/forum_files/welcome"
            try await lab.on("kestrel", "install -d -o 33 /srv/trivet/volumes/forum_files && echo hello > \(file)")
                .expect(0)
            try await lab.trivet("backup", "init", "--yes", timeout: 300).expect(0)
            try await lab.trivet("backup", "run", timeout: 300).expect(0)
            try await checkAndPrune(lab)
            let sheet = try await lab.trivet("backup", "sheet").expect(0).output
            let line = try #require(sheet.split(separator: "\n").first { $0.contains("AGE-SECRET-KEY-1") })

            try await lab.trivet("backup", "sheet", "--check", input: "\(line)\n").expect(0)
                .says("The recovery line opens", "as they were applied")

            let old = try await lab.on("kestrel", "tar -C /etc/trivet -c backup | base64 -w 0").expect(0).lines[0]
            try await Labs.down(Labs.lost)
            lab = try await Labs.up(Labs.lost, "--hosts", "1")
            try await recover(lab, from: vault, line: line)
            try await lab.trivet("restore", "--all", "--yes", timeout: 300).expect(0).says("db/forum is restored")
            #expect(try await lab.ask("SELECT COUNT(*) FROM forum.ledger", on: "kestrel") == "5000")
            try await lab.on("kestrel", "cat \(file) && stat -c %u /srv/trivet/volumes/forum_files").expect(0).says(
                "hello",
                "33"
            )
            try await lab.on("kestrel", "stat -c %U \(certificate)").expect(0).says("caddy")
            try await lab.trivet("apply", "--yes", timeout: 300).expect(0).says("pinned to the image that last ran")
            #expect(try await lab.on("kestrel", image).expect(0).lines == deployed)
            try await lab.trivet("backup", "run", "forum", timeout: 120).expect(0)
            try await expectRefusal(ofOldLogin: old, in: lab)
        }
        try await Labs.down(Labs.lost)
    }

    private func expectRefusal(ofOldLogin old: String, in lab: TestLab) async throws {
        // An old host that comes back has its old login.
        let comeBack = """
            cd /etc/trivet && mv backup new && echo '\(old)' | base64 -d | tar -x && backup/restic snapshots
            status=$?; rm -rf backup && mv new backup; [ $status != 0 ]
            """
        try await lab.on("kestrel", comeBack).expect(0).says("Permission denied")
    }

    private func applyForum(to lab: TestLab, savingAt vault: Vault) async throws {
        let own = """

            database: { databases: { forum: { password: !secret forum } } }
            backup: { to: "\(vault.place)", append_only: true }

            """
        try await lab.trivet("init").expect(0)
        try await lab.trivet("secret", "set", "forum", input: "forum").expect(0)
        try lab.write("trivet.yaml", try lab.read("trivet.yaml") + own)
        try await lab.trivet("apply", "--yes", "--skip", "stacks", timeout: 600).expect(0)
        try await lab.addHello()
        try await lab.trivet("apply", "--yes").expect(0)
    }

    private func checkAndPrune(_ lab: TestLab) async throws {
        try await lab.say("CREATE TABLE forum.`x``;\\! touch /run/broken-out #` (id INT)", on: "kestrel")
        try await lab.trivet("backup", "run", "forum", timeout: 60).expect(0)
        try await lab.trivet("backup", "check", "forum", "forum_files", timeout: 120).expect(0)
            .says("5000 rows restored", "files restored")
        try await lab.on("kestrel", "ls /run/broken-out").expect(2)
        // Who is root on a host cannot take the backups along; the operator can.
        let count = "/etc/trivet/backup/restic snapshots --no-lock | tail -n 1"
        let there = try await lab.on("kestrel", count).expect(0).lines
        _ = try await lab.on("kestrel", "/etc/trivet/backup/restic forget --tag db/forum --keep-last 1")
        #expect(try await lab.on("kestrel", count).lines == there)
        try await lab.trivet("backup", "prune", "--yes", timeout: 120).expect(0).says("Applying Policy", "done")
    }

    /// Recovers the estate's directory with the line of the recovery sheet, and applies it to new servers.
    private func recover(_ lab: TestLab, from vault: Vault, line: Substring) async throws {
        // Its key went with the lab.
        let servers = try lab.read("trivet.yaml")
        let login = try lab.read("ssh_config")
        try FileManager.default.removeItem(atPath: lab.directory)
        try await lab.trivet("recover", vault.place, "--into", lab.directory, "--yes", input: "\(line)\n")
            .expect(4).says("--fingerprint")
        let key = try await vault.fingerprint()
        try await lab.trivet(
            "recover",
            vault.place,
            "--into",
            lab.directory,
            "--fingerprint",
            key,
            "--yes",
            input: "\(line)\n"
        )
        .expect(0).says("refuses the old SSH key", "Next, in that directory")

        // New servers have other addresses and keys.
        let kept = try lab.read("trivet.yaml")
        try lab.write(
            "trivet.yaml",
            servers + (kept.firstRange(of: "\ndatabase:").map { String(kept[$0.lowerBound...]) } ?? "")
        )
        try lab.write("ssh_config", login)
        try await lab.trivet("trust", "--replace", "--yes").expect(0)
        try await lab.trivet("apply", "--yes", "--skip", "stacks", timeout: 600).expect(0)
    }

    /// What fails in the middle changes nothing but the time.
    @Test func `an unreachable or hung backup server is reported, and another host takes over from a dead one`()
        async throws
    {
        let lab = try await Labs.shared.weather()
        let item = "volume/site_pages"

        try await Vault.beside(lab) { vault in
            try await lab.restoring {
                try lab.write("trivet.yaml", try lab.read("trivet.yaml") + "\nbackup: \(vault.place)\n")
                try await lab.trivet("backup", "init", "--yes", timeout: 300).expect(0)
                try await lab.trivet("backup", "run", timeout: 300).expect(0)

                try await vault.stop()
                try await lab.trivet("backup", "run", item, timeout: 120).expect(1).says("Connection refused")
                try await lab.trivet("status").expect(1).says(item)
                try await vault.start()
                try await lab.trivet("backup", "run", item, timeout: 120).expect(0)

                let run = ["backup", "run", item]
                try await breaking(lab, when: " % ", run) { _ in try await vault.hangs(true) }.expect(1)
                try await vault.hangs(false)
                try await breaking(lab, when: " % ", run) { try await lab.lab("kill", $0) }.expect(0).says("1 saved")
                try await lab.lab("start", "--all")

                _ = try await breaking(
                    lab,
                    when: "is restoring",
                    ["restore", "site_pages", "--as", "pages_before", "--yes"]
                ) {
                    try await lab.lab("kill", $0)
                }
                try await lab.trivet("restore", "site_pages", "--as", "pages_before", "--yes", timeout: 300).expect(0)
                try await lab.lab("start", "--all")
                try await lab.trivet("volume", "remove", "pages_before", "--yes").expect(0)
                try await lab.on("osprey", "find /srv/trivet/volumes/site_pages -name 'big-*' -delete").expect(0)
            }
        }
    }

    /// Breaks something once it is under way, which takes a while with so much.
    private func breaking(_ lab: TestLab, when sign: String, _ words: [String], by ruin: (String) async throws -> Void)
        async throws
        -> CommandResult
    {
        let file = "/srv/trivet/volumes/site_pages/big-$(date +%s)"
        try await lab.on("osprey", "dd if=/dev/urandom of=\(file) bs=4M count=75 iflag=fullblock").expect(0)
        async let ended = lab.run(words, timeout: 400)
        var host: String?
        try await eventually("`trivet backup` says \(sign)", within: .seconds(60)) {
            let line = try await lab.trivet("backup").lines.first { $0.contains(sign) }
            host = line.flatMap { line in lab.names.first { line.contains($0) } }
            return host != nil
        }
        try await ruin(try #require(host))
        return try await ended
    }
}
