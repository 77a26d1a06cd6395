import Estate
import Foundation
import Hosts
import Planning
import TestSupport
import Testing

@testable import Migration

@Suite(.patientTimeouts) struct NginxSiteTests {
    private static let program = "\(Project.root)/.build/tools/usr/sbin/nginx"
    private static let wiki = #"""
        root /var/www/wiki;
        location ~ /(conf/|data/) { deny all; }
        location ~ /\.ht { deny all; }
        location ~ \.php$ { include snippets/php.conf; fastcgi_pass unix:/var/run/php/php-fpm.sock; }
        """#

    /// Returns the output of `nginx -T` for a site that certbot has edited.
    static func dump(_ rules: String, http: String = "") -> String {
        """
        # configuration file /etc/nginx/nginx.conf:
        pid /run/nginx.pid;
        include /etc/nginx/modules-enabled/*.conf;
        events { worker_connections 768; }
        http {
            sendfile on; tcp_nopush on; types_hash_max_size 2048; types { text/html html; }
            default_type application/octet-stream; ssl_prefer_server_ciphers on; gzip on;
            access_log /var/log/nginx/access.log;
            \(http)
            include /etc/nginx/sites-enabled/*;
        }
        # configuration file /etc/nginx/sites-enabled/wiki:
        server {
            include /etc/trivet-moving/wiki.nginx*;
            server_name wiki.example;
            \(rules)
            listen 443 ssl; # managed by Certbot
            ssl_certificate /etc/letsencrypt/live/wiki.example/fullchain.pem;
        }
        server {
            if ($host = wiki.example) { return 301 https://$host$request_uri; }
            listen 80; server_name wiki.example; return 404;
        }
        # configuration file /etc/trivet-moving/wiki.nginx:
        return 503;
        # configuration file /etc/nginx/snippets/php.conf:
        fastcgi_param HTTPS $https if_not_empty;
        """
    }

    private static func adopted(_ rules: String = "", http: String = "", pool: String = "") throws -> Adoption {
        var old = OldServer(found: ["web": ["nginx": dump("\(wiki)\n\(rules)", http: http)]])
        old.found["directory"] = ["/var/www/wiki": "10 10", "/srv/photos": "10 10"]
        old.found["socket"] = ["/run/php/php-fpm.sock": "/run/php/php8.2-fpm.sock"]
        old.found["file"] = [
            "/etc/php/8.2/fpm/pool.d/www.conf": "[www]\n; Don't edit\nlisten = /run/php/php8.2-fpm.sock\n\(pool)",
            "/etc/php/8.2/fpm/pool.d/other.conf": "[other]\nlisten = 9001",
            "/etc/nginx/.htpasswd": "member:$apr1$s4lt$h4sh\n",
        ]
        let text = AdoptionTests.text
        let estate = try #require(EstateReader.read(text, file: "").value)
        return Adoption(old, login: "root@old", estate: estate, text: text, source: FileSource([:]), secrets: [:])
    }

    static func plan(of adoption: Adoption) throws -> MovePlan {
        let text = try #require(adoption.files["stacks/wiki/moving.json"], "\(adoption.report)")
        return try JSONDecoder().decode(MovePlan.self, from: Data(text.utf8))
    }

    @Test func `a site with a deny rule keeps its route, its rules and its PHP-FPM pool`() throws {
        let adoption = try Self.adopted(pool: "php_admin_value[memory_limit] = 256M ; raised")
        let plan = try Self.plan(of: adoption)
        #expect(adoption.entries.flatMap(\.routes) == ["wiki.example"])
        #expect(plan.web == ["nginx"])
        #expect(plan.openDecisions.isEmpty)
        #expect(plan.checkedPaths == ["/conf/", "/data/", "/.ht"])
        #expect(plan.accessLogs == ["/var/log/nginx/access.log"])
        let configuration = try #require(adoption.files["stacks/wiki/nginx.conf"])
        #expect(configuration.contains("deny all;"))
        #expect(configuration.contains("fastcgi_param HTTPS $visitor_https if_not_empty;"))
        #expect(configuration.contains("fastcgi_pass unix:/run/php/php8.2-fpm.sock;"))
        let pools = try #require(adoption.files["stacks/wiki/php-8.2-fpm.conf"])
        #expect(pools.hasSuffix("php_admin_value[memory_limit] = 256M\n"))
        #expect(!pools.contains("other"))
    }

    @Test func `aliases and password files move, and no secret is written to a file`() throws {
        let rules = """
            location /photos/ { alias /srv/photos/; auth_basic "Members"; auth_basic_user_file .htpasswd; }
            fastcgi_param API_TOKEN "t0ken-of-nginx";
            if ($http_x_api_key = "k3y-in-a-rule") { set $allowed $known; }
            """
        let map = "map $arg_token $known { k3y-in-a-map 1; }"
        let adoption = try Self.adopted(rules, http: map, pool: "env[DB_PASSWORD] = \"p00l;password\"")
        #expect(try Self.plan(of: adoption).folders.map(\.path) == ["/var/www/wiki", "/srv/photos"])
        let written = adoption.files.values.joined() + adoption.estateText + adoption.report
        let stored = adoption.secrets.values.map { $0.reveal() }.joined()
        #expect(written.contains(":/etc/nginx/.htpasswd:ro"))
        for secret in ["h4sh", "t0ken-of-nginx", "k3y-in-a-rule", "k3y-in-a-map", "p00l;password"] {
            #expect(!written.contains(secret))
            #expect(stored.contains(secret))
        }
    }

    @Test(arguments: [
        ("location /app { uwsgi_pass unix:/run/app.sock; }", "a service that does not move"),
        ("fastcgi_param SCRIPT_FILENAME /opt/tool/run.php;", "/opt/tool/run.php"),
        ("server_name *.wiki.example;", "*.wiki.example"), ("ssl_verify_client on;", "restricts access"),
    ])
    func `a directive that depends on the old server is a decision`(rule: String, expected: String) throws {
        let texts = try Self.plan(of: Self.adopted(rule)).openDecisions.map(\.text)
        #expect(texts.joined().contains(expected))
    }

    @Test(arguments: [
        "include missing.conf;", "include sites-enabled/wiki;", "return 200 'unclosed;",
        "location /cgi { fastcgi_pass unix:/run/fcgiwrap.socket; }",
    ])
    func `a site that cannot be read or run completely is not added`(rule: String) throws {
        let adoption = try Self.adopted(rule)
        #expect(adoption.files.isEmpty)
        #expect(!adoption.entries.flatMap(\.obstacles).isEmpty)
    }

    @Test func `a name that redirects to the site moves with it, and other server blocks are listed`() throws {
        let others = """
            server { server_name www.wiki.example; return 301 https://wiki.example$request_uri; }
            server { server_name _; root /var/www/html; }
            """
        let adoption = try Self.adopted(http: others)
        #expect(adoption.entries.flatMap(\.routes) == ["wiki.example", "www.wiki.example"])
        #expect(adoption.rest.joined().contains("the nginx server block at /etc/nginx/nginx.conf:9"))
    }

    @Test(.enabled(if: HostFile.exists(NginxSiteTests.program), "scripts/test fetches nginx"))
    func `a real nginx applies the carried rules to a visitor behind the edge`() async throws {
        let directory = try ScratchDirectory(["www/docs/index.html": "docs", "www/.env": "closed"])
        let rules = #"""
            root \#(directory["www"]);
            if ($scheme != "https") { return 301 https://$host$request_uri; }
            location ~ /\.(?!well-known/acme-challenge) { deny all; }
            location ~ "^/\d{4}$" { return 302 "${scheme}://$host/year;a#b"; }
            """#
        let unused = "map $of_another_site $unused { default 1; }"
        let sites = NginxSite.all(of: OldServer(found: ["web": ["nginx": Self.dump(rules, http: unused)]]))
        let temporary = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map { "\($0)_temp_path t;" }.joined()
        let text = NginxContainer(try #require(sites.first)).text(realIP: temporary)
        try directory.write(["conf": text.replacing("listen 80", with: "listen unix:\(directory["socket"])")])
        let script = """
            cd "$1"
            "$0" -p "$1" -e stderr -c "$1/conf" -g 'pid pid; master_process off;' > log 2>&1 || exec cat log
            ask() {
                curl -s --noproxy '*' --unix-socket socket -H "X-Forwarded-Proto: $1" -o /dev/null \
                    -w '%{http_code} %header{location}|' "http://wiki.example$2"
            }
            ask http /docs/; ask https /docs/; ask https /docs; ask https /.env; ask https /2019
            kill "$(cat pid)"
            """
        let output = try await Shell.run(Command("sh", ["-c", script, Self.program, directory.path])).output
        let expected = "301 https://wiki.example/docs/|200 |301 /docs/|403 |302 https://wiki.example/year;a#b|"
        #expect(output == expected, "\(directory.text("log") ?? "")")
    }
}
