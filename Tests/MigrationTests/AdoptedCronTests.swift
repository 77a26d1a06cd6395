import Estate
import Hosts
import Planning
import TestSupport
import Testing

@testable import Migration

@Suite(.patientTimeouts) struct AdoptedCronTests {
    /// Returns the site `station` after it and the site `blog` were given their cron jobs.
    private func station(_ crontab: String, file: String = "/etc/cron.d/own", scripts: [String: String] = [:])
        -> Application
    {
        var all = ["station", "blog"].map { name -> Application in
            var site = Application(name)
            _ = site.volume(for: "/var/www/\(name)", called: "files")
            site.logins = [OldDatabases.Login(database: name, account: "\(name)@localhost", password: "unused")]
            site.spec.routes = [Route(hostName: "\(name).example", service: "web", port: 80)]
            return site
        }
        Application.assignCronJobs(of: OldServer(found: ["cron": [file: crontab], "cron-script": scripts]), to: &all)
        return all[0]
    }

    private func decisions(of site: Application) -> String { site.plan.openDecisions.map(\.text).joined() }

    private func wiki(_ crontab: String) throws -> Adoption {
        try AdoptionTests.adopted { _, old in old.found["cron"] = ["/etc/crontab": crontab] }
    }

    @Test func `a job sees the variables that are set above its line`() async throws {
        let site = station(
            #"""
            ARCHIVE = "/var/www/station/archive"
            LABEL=it's $5
            * * * * * www-data echo ${ARCHIVE}/$(echo 5\%).csv "$LABEL"
            ARCHIVE=/elsewhere
            * * * * * www-data true $ARCHIVE
            """#
        )
        #expect(site.jobs.count == 1)
        let script = try #require(site.jobs.first?.script)
        let printed = try await Shell.check(Command("sh", ["-c", script])).lines
        #expect(printed == ["/var/www/station/archive/5%.csv it's $5"])
    }

    @Test(arguments: [
        "cd /var/www/station; php tick.php", "cd /var/www/station&&php tick.php > /dev/null 2>&1",
        "nice -n 19 /usr/bin/php '/var/www/station/tick.php'", "php station/tick.php", "php ~/station/tick.php",
        #"php /var/www/station/export.php > /var/www/station/$(date +\%Y/\%m).csv"#,
    ])
    func `a line that stays inside a site becomes a job without a decision`(command: String) {
        let site = station("* * * * * \(command)", file: "/var/spool/cron/crontabs/www-data")
        #expect(site.plan.cron == ["* * * * * \(command)"])
        #expect(site.jobs.map(\.launcher) == [["with-database", "runuser", "-u", "www-data", "--"]])
        #expect(decisions(of: site) == "")
    }

    @Test func `a job keeps its shell and its starting directory`() {
        let job = station("SHELL=/bin/bash\n@daily www-data php station/tick.php").jobs.first
        #expect(job?.shell == "bash")
        #expect(job?.script == "export HOME=/var/www; cd || exit; php station/tick.php")
    }

    @Test func `a job's errors are no longer discarded`() {
        let job = station("@daily root php /var/www/station/a.php > /dev/null 2>&1").jobs.first
        #expect(job?.script == "php /var/www/station/a.php > /dev/null")
    }

    @Test(arguments: ["php /var/www/station2/a.php", "php /old/var/www/station/a.php", "cd /var/www && php blog/a.php"])
    func `a similar path does not belong to the site`(command: String) {
        let site = station("@daily root \(command)")
        #expect(site.plan.cron == [])
        #expect(decisions(of: site) == "")
    }

    @Test func `the slashes of a PHP comment do not count as the root directory`() {
        let scripts = ["/var/www/blog/a.php": "<?php // Runs the blog's tasks."]
        #expect(decisions(of: station("@daily root php /var/www/blog/a.php", scripts: scripts)) == "")
    }

    @Test func `a crontab that cron ignores gives no job`() {
        #expect(station("@daily root php /var/www/station/a.php", file: "/etc/cron.d/own.bak").jobs.isEmpty)
    }

    @Test(arguments: [
        "mysqldump -p'a;hidden' station > /var/backups/a.sql && tar czf /var/backups/a.tgz /var/www/station/",
        "MYSQL_PWD=hidden mysqldump station > /var/backups/a.sql", "tar czf /var/backups/a.tgz /var/www",
        "cp /var/www/blog/a /var/www/station/a", "curl https://station.example/tick?hidden", "/root/nightly",
        "mariadb station -e 'DELETE FROM note'",
    ])
    func `a backup or another outside job stays enabled, and is a decision without its arguments`(command: String) {
        let site = station(
            "\n@daily root \(command)",
            scripts: ["/root/nightly": "cp /var/www/station/a /var/www/blog"]
        )
        #expect(site.plan.cron == [])
        #expect(site.jobs.isEmpty)
        #expect(decisions(of: site).contains("/etc/cron.d/own:2"))
        #expect(!decisions(of: site).contains("hidden"))
    }

    @Test func `a daily script that uses a site is a decision`() {
        let site = station("", scripts: ["/etc/cron.daily/tidy": "rm /var/www/station/cache/*"])
        #expect(decisions(of: site).contains("/etc/cron.daily/tidy"))
    }

    @Test func `a decision names the programs and files that a job lacks`() {
        let site = station("@daily anna php /var/www/station/a.php 2>> /var/log/a.log | mail anna")
        #expect(site.jobs.count == 1)
        #expect(decisions(of: site).contains("lacks mail, /var/log/a.log;"))
    }

    @Test(arguments: [
        ("@reboot root /var/www/station/logger", "does not stop a process"),
        ("@daily root php /var/www/station/a.php %yes", "the input after its `%`"),
    ])
    func `a line that no job can replace is disabled, and is a decision`(line: String, reason: String) {
        let site = station(line)
        #expect(site.plan.cron == [line])
        #expect(site.jobs.isEmpty)
        #expect(decisions(of: site).contains(reason))
    }

    @Test func `an identical line of another site is a decision`() {
        let site = station("D=/var/www/station\n@daily root php $D/a.php\nD=/var/www/blog\n@daily root php $D/a.php")
        #expect(site.jobs.count == 1)
        #expect(decisions(of: site).contains("/etc/cron.d/own:4"))
    }

    @Test(arguments: ["cd /opt/wiki && docker-compose up -d", "docker restart wiki-web-1"])
    func `a line that would start the old containers again is disabled`(command: String) throws {
        let adoption = try wiki("@weekly root \(command)")
        #expect(adoption.files["stacks/wiki/moving.json"]?.contains(command) == true)
        #expect(adoption.report.contains("controls the old containers"))
    }

    @Test func `a command that Compose runs in a service becomes a job`() throws {
        let adoption = try wiki("DAYS=7\nPATH=/bin\n@daily root cd /opt/wiki && docker compose exec -T web tidy $DAYS")
        let job = EstateReader.read(adoption.estateText, file: "").value?.jobs.first
        #expect(job?.command == ["sh", "-c", "DAYS=7; tidy $DAYS"])
        #expect(!adoption.report.contains("`cron-"))
    }

    @Test(arguments: ["-w /a wiki-web-1 tidy", "wiki-web-1 dump > /var/backups/a 2> /dev/null", "wiki-web-1 a | gzip"])
    func `a container's job that changes its meaning is a decision`(arguments: String) throws {
        #expect(try wiki("@daily root docker exec \(arguments)").report.contains("becomes the job wiki-1"))
    }

    @Test(arguments: [
        "FEED_PW=hidden\n@daily root docker exec wiki-web-1 feed $FEED_PW",
        "@daily root docker exec wiki-web-1 curl -u anna:hidden https://a.example/",
        "@daily root docker exec wiki-web-1 curl 'https://a.example/tick?a=1&key=hidden'",
        "@daily root docker exec wiki-web-1 feed --api-token hidden",
    ])
    func `a job's secret is in no plain file`(crontab: String) throws {
        let adoption = try wiki(crontab)
        let written: String = adoption.files.values.joined() + adoption.estateText + adoption.report
        #expect(!written.contains("hidden"))
        #expect(adoption.files["stacks/wiki/jobs.trivet.yaml"]?.contains("JOB_") == true)
    }

    @Test(arguments: ["redis-cli -a hidden --rdb /srv/a.rdb", "mongodump -u anna -p hidden"])
    func `the password of a local service's backup is recognised`(command: String) {
        #expect(CronLine("@daily root \(command)", user: nil)?.passwords == ["hidden"])
    }

    @Test func `the time zone is no decision for a job that runs every few minutes`() throws {
        let adoption = try AdoptionTests.adopted { _, old in old.found["host"]?["zone"] = "Europe/Berlin" }
        #expect(adoption.estateText.contains("tidy --all"))
        #expect(!adoption.report.contains("cron-timezone"))
    }
}
