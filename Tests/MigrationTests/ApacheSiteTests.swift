import Estate
import Import
import Testing

@testable import Migration

struct ApacheSiteTests {
    private typealias Sample = ApacheServerSample

    @Test func `a directory that is protected outside the virtual host stays protected`() throws {
        var sample = Sample(
            global: """
                RedirectMatch 404 /\\.git
                <Directory /var/www/a/members>
                AuthUserFile /etc/apache2/.htpasswd
                Require valid-user
                </Directory>
                """ + Sample.neighbour
        )
        sample["file", "/etc/apache2/.htpasswd"] = "member:$apr1$hash\n"
        let site = try sample.application()
        #expect(site[file: "apache2.conf"].contains("    Require valid-user\n</Directory>"))
        #expect(site[file: "apache2.conf"].contains("RedirectMatch 404 /\\.git"))
        #expect(site[file: "compose.yaml"].contains(":/etc/apache2/.htpasswd:ro"))
        #expect(!site.files.values.joined().contains("apr1"))
        #expect(site.plan.checkedPaths == ["/members/"])
        #expect(site.decisionNames == [])
        let neighbour = try sample.application("b")
        #expect(neighbour.secrets.isEmpty)
        #expect(!neighbour[file: "apache2.conf"].contains("members"))
    }

    @Test func `a site with TLS keeps both virtual hosts, so a rule that forces HTTPS does not loop`() throws {
        let secure = "DocumentRoot /var/www/a\nSSLEngine on\nSSLCertificateFile /etc/letsencrypt/a\nCustomLog /log/a x"
        let site = try Sample(global: Sample.host("a", secure, at: "*:443")).application()
        #expect(site[file: "site.conf"].hasPrefix("<VirtualHost *:443>\n    SSLEngine on\n"))
        #expect(site[file: "site.conf"].contains("<VirtualHost *:80>"))
        #expect(!site[file: "site.conf"].contains("letsencrypt"))
        #expect(site[file: "haproxy.cfg"].contains("use_backend http if"))
        #expect(site.spec.routes.map(\.port) == [8080])
        #expect(site.plan.accessLogs == ["/log/a"])
        #expect(site.decisionNames == [])
    }

    @Test func `settings above the root move with the site, and lead to its database`() throws {
        var sample = Sample(root: "/var/www/a/html")
        sample.addDatabase()
        sample["path", "/var/www/a/html"] = "parent\t/var/www/a\nsibling\t/var/www/a/wp-config.php"
        sample["file", "/var/www/a/wp-config.php"] = Sample.login
        let whole = try sample.application()
        #expect(whole.copiedPaths == ["/var/www/a"])
        #expect(whole.logins.map(\.database) == ["notes"])

        sample["web", "apache"]? += Sample.host("b", "DocumentRoot /var/www/a/other")
        let beside = try sample.application()
        #expect(beside.copiedPaths == ["/var/www/a/html"])
        #expect(beside[file: "compose.yaml"].contains(":/var/www/a/wp-config.php:ro"))
        #expect(beside.logins.map(\.database) == ["notes"])
    }

    @Test func `a character set and time zone that are carried over get no note`() throws {
        var sample = Sample()
        sample.addDatabase()
        sample["sql", "all"]? += "\n\tdefault\tcharacter_set\tlatin1\n\tdefault\ttime_zone\tEurope/Berlin"
        sample["file", "/var/www/a/config.php"] = Sample.login
        var site = try sample.application()
        let notes = site.plan.notes
        site.planDatabases(of: sample.old.databases)
        #expect(site.plan.databases == ["notes"])
        #expect(sample.old.databases.userSettings.count == 2)
        #expect(site.plan.notes == notes)
    }

    @Test func `a linked directory moves, but a link to a system file is a decision`() throws {
        var sample = Sample()
        sample.addDirectories("/srv/photos")
        sample["path", "/var/www/a"] = "link\t/srv/photos\t/var/www/a/my photos\nlink\t/srv/key\t/var/www/a/key"
        sample["path", "/srv/key"] = "real\t/root/key"
        sample["file", "/srv/key"] = "private"
        let site = try sample.application()
        #expect(site.copiedPaths == ["/var/www/a", "/srv/photos"])
        #expect(site.plan.checkedPaths == ["/my%20photos", "/key"])
        #expect(site.decisionTexts.hasPrefix("/var/www/a/key is a link to /srv/key, which stays"))
        #expect(site.secrets.isEmpty)
    }

    @Test func `the WordPress package moves with its settings and its content`() throws {
        let parts = ["/usr/share/wordpress", "/etc/wordpress", "/var/lib/wordpress"]
        var sample = Sample(root: parts[0], site: "Alias /wp-content /var/lib/wordpress/wp-content")
        sample.addDatabase()
        sample.addDirectories(parts[1], parts[2], "/var/lib/wordpress/wp-content")
        sample["path", parts[0]] = """
            package\twordpress
            part\t/etc/wordpress
            part\t/var/lib/wordpress
            link\t/etc/wordpress/htaccess\t/usr/share/wordpress/.htaccess
            link\t/usr/share/php/getid3/getid3.php\t/usr/share/wordpress/getid3.php
            """
        sample["file", "/etc/wordpress/config-a.example.php"] = Sample.login
        let site = try sample.application()
        #expect(site.copiedPaths == parts)
        #expect(site.logins.map(\.database) == ["notes"])
        #expect(site.decisionNames == [])
    }

    @Test func `a server-wide alias moves with the only site, and is a decision if there are several`() throws {
        var sample = Sample(global: "AliasMatch ^/wiki/x/(.*)$ /srv/wiki/$1\nAlias /wiki /srv/wiki/")
        sample.addDirectories("/srv/wiki")
        #expect(try sample.application().copiedPaths == ["/var/www/a", "/srv/wiki"])
        sample["web", "apache"]? += Sample.neighbour
        let site = try sample.application()
        #expect(site.copiedPaths == ["/var/www/a"])
        #expect(site.decisionNames == ["alias-wiki"])
    }

    @Test func `the server's CGI directory moves with the site whose database it uses`() throws {
        var sample = Sample(global: "ScriptAlias /cgi-bin/ /usr/lib/cgi-bin/" + Sample.neighbour)
        sample["directory", "/usr/lib/cgi-bin"] = "4 1"
        #expect(try sample.application("b").decisionNames == [])
        sample.addDatabase()
        sample.addDirectories("/usr/lib/cgi-bin")
        sample["file", "/var/www/a/config.php"] = Sample.login
        sample["file", "/usr/lib/cgi-bin/count.pl"] = "DBI->connect('DBI:mysql:notes', 'notes', '123456');"
        #expect(try sample.application().copiedPaths == ["/var/www/a", "/usr/lib/cgi-bin"])
        #expect(try sample.application("b").decisionNames == ["alias-cgi-bin"])
    }

    @Test(arguments: [
        "WSGIScriptAlias /app /opt/tool/run", "RewriteRule ^/api http://localhost:3000/ [P]", "SecRuleEngine On",
        "RemoteIPHeader CF-Connecting-IP", "UserDir public_html", "ServerAlias *.a.example",
        "SetHandler proxy:fcgi://127.0.0.1:9000",
    ])
    func `a directive that cannot work as before is a decision`(directive: String) throws {
        var sample = Sample(site: directive)
        sample["exists", "/opt/tool/run"] = ""
        #expect(try sample.application().decisionNames.count == 1)
    }

    @Test func `a site that asks for client certificates is refused`() throws {
        let site = try Sample(site: "SSLVerifyClient require").application()
        #expect(site.obstacles.joined().contains("client certificates"))
    }

    @Test func `secrets in directives and PHP settings are not written to files`() throws {
        var sample = Sample(site: "SetEnv API_TOKEN \"hush one\"", global: "AuthLDAPBindPassword hush-two")
        sample["php-ini", "8.2/apache2"] = "mysqli.default_pw = hush-three"
        let site = try sample.application()
        #expect(!site.files.values.joined().contains("hush"))
        #expect(site[file: "site.conf"].contains("SetEnv API_TOKEN \"${trivet:API_TOKEN}\""))
        #expect(site.secrets.count == 3)
    }

    @Test func `a site that uses PHP-FPM gets its pool`() throws {
        var sample = Sample(site: "SetHandler \"proxy:unix:/run/php/php-fpm.sock|fcgi://localhost\"")
        sample["socket", "/run/php/php-fpm.sock"] = "/run/php/php8.2-fpm.sock"
        sample["file", "/etc/php/8.2/fpm/pool.d/www.conf"] = "[www]\nlisten = /run/php/php8.2-fpm.sock"
        let site = try sample.application()
        #expect(site[file: "site.conf"].contains("unix:/run/php/php8.2-fpm.sock|"))
        #expect(site[file: "start-site"].contains("php-fpm8.2"))
        #expect(site.decisionNames == [])
    }

    @Test func `the default site is listed as left behind`() {
        let sample = Sample(global: "<VirtualHost *:80>\nDocumentRoot /var/www/html\n</VirtualHost>")
        #expect(ApacheSite.leftovers(of: sample.old).joined().hasPrefix("Apache's default site in /var/www/html"))
    }

    @Test(arguments: [
        ("ProxyPreserveHost On", 0), ("Header set X-Frame-Options DENY", 1), ("ProxyPass /admin !", 1),
    ])
    func `a directive that a route does not replace is a decision`(directive: String, count: Int) throws {
        let old = Sample(site: "\(directive)\nProxyPass / http://127.0.0.1:8001/ retry=0").old
        let site = try #require(OldSite.all(of: old).first)
        var application = Application("a")
        application.accountForProxy(apache: site, of: old)
        #expect(application.decisionNames.count == count)
    }
}
