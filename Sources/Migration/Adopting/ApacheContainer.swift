import Estate
import Import

/// The configuration files and the start script of a container that runs one Apache site.
///
/// Rules such as `RewriteCond %{HTTPS} off` look at the connection, and no header or variable can change the result.
/// A site that had TLS therefore keeps it inside the container, where HAProxy reconnects with the visitor's protocol.
struct ApacheContainer {
    static let startScriptPath = "/usr/local/bin/start-site"
    static let dockerfileEnding = "STOPSIGNAL SIGWINCH\nCMD [\"with-database\", \"sh\", \"\(startScriptPath)\"]"
    private static let proxyPort = 8080

    var site: ApacheSite
    var modules: [ApacheModule]
    var pools: [FPMPool]
    /// Whether the site had TLS. `site` cannot tell, because its TLS directives have been removed.
    var usesTLS: Bool

    /// The port to which the edge sends the site's requests.
    static func port(for site: ApacheSite) -> Int { site.main.usesTLS ? proxyPort : 80 }

    /// The content of `apache2.conf`.
    var serverConfiguration: String {
        let added = ["remoteip", "setenvif"].map(ApacheModule.standard).filter { module in
            !modules.contains { $0.name == module.name }
        }
        let loads: [String] = (modules + added).map { "LoadModule \($0.name) \($0.path)" }
        return """
            \(loads.joined(separator: "\n"))

            # These settings fit Apache to the container.
            ServerName localhost
            DefaultRuntimeDir /run/apache2
            PidFile /run/apache2/apache2.pid
            ErrorLog /dev/stderr
            CustomLog /dev/stdout '%a %l %u %t "%r" %>s %b "%{Referer}i" "%{User-Agent}i"'
            RemoteIPHeader X-Forwarded-For
            RemoteIPInternalProxy 10.0.0.0/8 127.0.0.0/8 172.16.0.0/12 192.168.0.0/16
            \(listeners.joined(separator: "\n"))

            # These settings applied to all sites on the old server.
            \(site.global.flatMap(\.lines).joined(separator: "\n"))

            Include site.conf

            """
    }

    private var listeners: [String] {
        guard usesTLS else { return ["Listen 80", "SetEnvIf X-Forwarded-Proto https HTTPS=on"] }
        return ["Listen 127.0.0.1:443 https"] + (site.plainTwin == nil ? [] : ["Listen 127.0.0.1:80"])
    }

    /// The content of `site.conf`.
    var siteConfiguration: String {
        func virtualHost(port: Int, _ directives: [ApacheDirective]) -> String {
            let section = ApacheDirective(name: "VirtualHost", argumentText: "*:\(port)", children: directives)
            return section.lines.joined(separator: "\n") + "\n"
        }
        guard usesTLS else { return virtualHost(port: 80, site.main.directives) }
        let tls = ApacheDirective.parse(
            "SSLEngine on\nSSLCertificateFile /run/apache2/site.crt\nSSLCertificateKeyFile /run/apache2/site.key"
        )
        let plain = site.plainTwin.map { virtualHost(port: 80, $0.directives) } ?? ""
        return virtualHost(port: 443, tls + site.main.directives) + plain
    }

    /// The content of `haproxy.cfg`, which only a site with TLS needs.
    var proxyConfiguration: String {
        let secure = """
            # Connects to Apache with the protocol that the visitor used, so that rules about HTTPS work as before.
            global
                maxconn 400
                nbthread 1
                user haproxy
                group haproxy
                tune.bufsize 65536
            defaults
                mode http
                timeout connect 1m
                timeout client 1h
                timeout server 1h
                # Apache's shutdown waits for idle connections, which would lengthen each deployment and move.
                default-server pool-purge-delay 500ms
            backend https
                server apache 127.0.0.1:443 ssl verify none
            frontend edge
                bind :\(Self.proxyPort)
                # Without this option, a request from another container would count as local.
                option forwardfor if-none
                default_backend https

            """
        let plain = """
                use_backend http if { req.hdr(x-forwarded-proto) -i http }
            backend http
                server apache 127.0.0.1:80

            """
        return site.plainTwin == nil ? secure : secure + plain
    }

    /// The script that starts the container's processes. If one of them ends, so does the container.
    var startScript: String {
        let preparation: [String] = pools.map(\.version).unique.flatMap { version -> [String] in
            let watchdog = "pool=$!; (while kill -0 $pool; do sleep 5; done; kill $$) &"
            return FPMPool.startCommands(for: pools.filter { $0.version == version }) + [watchdog]
        }
        let head = """
            #!/bin/sh
            set -e
            unset HOME
            # Any call of apache2ctl creates Apache's directories in /run.
            apache2ctl -v
            rm -f /run/apache2/apache2.pid
            """
        let proxy = """
            # Only HAProxy in this container sees this certificate.
            openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 3650 -subj /CN=localhost \\
                -keyout /run/apache2/site.key -out /run/apache2/site.crt
            (
                until [ -e /run/apache2/apache2.pid ]; do sleep 0.02; done
                haproxy -db -f /etc/haproxy/haproxy.cfg || true
                kill $$
            ) &
            """
        let parts: [String] = [head] + preparation + (usesTLS ? [proxy] : [])
        return parts.joined(separator: "\n") + "\nexec apache2 -D FOREGROUND\n"
    }
}
