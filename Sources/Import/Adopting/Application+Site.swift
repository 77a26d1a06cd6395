import Escaping
import Estate

/// Containerises a site that the old web server serves directly, using the same Apache and PHP packages. The site's
/// files are not modified, so the migration can be reversed.
extension Application {
    init(_ name: String, site: OldSite, root: String, of old: OldServer, in estate: Estate) {
        self.init(name)
        origin = "the site \(site.names[0]) of \(site.server)"
        let top = old.size(of: root) == nil ? Paths.directory(of: root) : root
        if old.size(of: top) == nil { obstacles.append("the document root \(root) is not a directory") }
        logins = old.databases.logins(
            in: old.files.filter { $0.key.hasBytePrefix(top + "/") }.map(\.value) + site.lines
        )
        let image = "\(estate.registry?.server ?? "")/\(name):1"
        var service = YAMLValue.texts(["image": image])
        service["environment"] = .texts([
            "DATABASE": estate.network.service, "TZ": old.lines("host", "zone").first ?? "UTC",
        ])
        service["volumes"] = .texts([
            "\(volume(for: top, called: "files")):\(top)", "./site.conf:/etc/apache2/sites-enabled/site.conf:ro",
        ])
        let isApache = site.server == "apache2"
        var rules = isApache ? Self.portableRules(of: site) : ["DocumentRoot \(root)"]
        moveSecrets(from: &rules, to: &service)
        var document = YAMLValue.mapping([])
        document.set(["services", "web"], to: service)
        document.set(["volumes", "files"], to: .mapping([]))
        files = [
            "compose.yaml": document.block, "Dockerfile": Self.dockerfile(old), "with-database": Self.starter,
            "site.conf": Self.settings(root: root, rules),
        ]
        plan.build = image
        route(site, to: "web", port: 80, keepsRules: isApache)
        if isApache {
            noteDependencies(ofApacheSite: site, outside: top, on: old)
        } else if site.has("location", "rewrite", "fastcgi") {
            plan.decisions.append("Apache serves this site after the move: translate its nginx rules into site.conf")
        }
        addCronJobs(of: old, below: top)
    }

    /// The directives of an Apache site, without those for TLS, logs, included files and PHP-FPM.
    private static func portableRules(of site: OldSite) -> [String] {
        let dropped = [
            "ssl", "errorlog", "customlog", "transferlog", "include", "sethandler \"proxy:", "sethandler proxy:",
        ]
        return site.lines.filter { !dropped.contains(where: $0.lowercased().hasPrefix) }
    }

    /// Replaces each `SetEnv` of a secret with `PassEnv`, and sets the variable in the service's environment.
    private mutating func moveSecrets(from rules: inout [String], to service: inout YAMLValue) {
        for (index, rule) in rules.enumerated() {
            let words = rule.split(separator: " ", maxSplits: 2).map(String.init)
            guard words.count == 3, words[0].lowercased() == "setenv", Self.isSecret(words[1], words[2]) else {
                continue
            }
            let key = words[1]
            let value = words[2].replacingBytes("\"", with: "")
            service["environment"]?[key] = .text("${\(variable(key, holding: value))}")
            rules[index] = "PassEnv \(key)"
        }
    }

    /// Tells the operator about files and services that the site may need and that stay on the old server.
    private mutating func noteDependencies(ofApacheSite site: OldSite, outside top: String, on old: OldServer) {
        let directives = ["include", "alias", "scriptalias", "authuserfile", "proxypass ", "assignuserid", "wsgi"]
        for line in site.lines where directives.contains(where: line.lowercased().hasPrefix) {
            let isHandled = line.contains(top) || line.contains("letsencrypt") || line.contains("trivet-moving")
            if !isHandled { plan.decisions.append("`\(line)` refers to something that stays on the old server") }
        }
        if old.lines("host", "ports").contains(where: { $0.hasSuffix(" 25") }) {
            plan.decisions.append("if the site sends mail through the old server, configure a mail relay")
        }
    }

    private mutating func addCronJobs(of old: OldServer, below top: String) {
        for line in CronLine.all(of: old) where line.command.contains(top + "/") || line.command.contains(top + " ") {
            add(line, to: "web", script: line.command, launcher: ["with-database", "runuser", "-u", line.user, "--"])
            if !["root", "www-data"].contains(line.user) {
                plan.decisions.append("a job runs as \(line.user): add that user in the Dockerfile")
            }
        }
    }

    private static func dockerfile(_ old: OldServer) -> String {
        let isPlain = { (word: String) in
            word.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || ".+-_:".contains($0)) }
        }
        let packages = old.lines("web", "packages").filter { isPlain($0) && $0 != "phpmyadmin" }.map {
            $0.hasSuffix("-fpm") ? "libapache2-mod-\($0.dropLast(4))" : $0
        }
        let modules = old.lines("web", "modules").filter { name in
            isPlain(name) && !["mpm_", "ssl", "http2", "status"].contains(where: name.hasPrefix)
        }
        return """
            FROM \(old.lines("host", "release").first(where: isPlain) ?? "debian")
            RUN apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \\
                \((["apache2", "ca-certificates", "socat", "tzdata"] + packages).unique.joined(separator: " "))
            RUN a2dissite 000-default && a2dismod status && a2enmod \((modules + ["remoteip", "rewrite", "headers"]).unique.joined(separator: " "))
            COPY with-database /usr/local/bin/
            RUN chmod +x /usr/local/bin/with-database
            STOPSIGNAL SIGWINCH
            CMD ["with-database", "sh", "-c", ". /etc/apache2/envvars; mkdir -p $APACHE_RUN_DIR; exec apache2 -D FOREGROUND"]

            """
    }

    private static let starter = """
        #!/bin/sh
        # Runs a command for which localhost is still the database.
        mkdir -p /run/mysqld
        socat TCP-LISTEN:3306,bind=127.0.0.1,fork,backlog=128,nodelay "TCP:$DATABASE:3306,nodelay" &
        socat UNIX-LISTEN:/run/mysqld/mysqld.sock,mode=777,fork,backlog=128 "TCP:$DATABASE:3306,nodelay" &
        until [ -S /run/mysqld/mysqld.sock ]; do sleep 0.02; done
        exec "$@"

        """

    private static func settings(root: String, _ rules: [String]) -> String {
        """
        ErrorLog /dev/stderr
        RemoteIPHeader X-Forwarded-For
        RemoteIPInternalProxy 10.0.0.0/8 127.0.0.0/8 172.16.0.0/12 192.168.0.0/16
        SetEnvIf X-Forwarded-Proto https HTTPS=on
        <Directory \(root)>
            Options FollowSymLinks
            AllowOverride All
            Require all granted
        </Directory>
        <VirtualHost *:80>
            CustomLog /dev/stdout combined
        \(rules.map { "    \($0)\n" }.joined())</VirtualHost>

        """
    }
}
