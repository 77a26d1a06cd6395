import Escaping
import Estate

/// Checks that a proxy which finds its sites in labels or variables has no rules of its own, which no label shows.
package enum LabelProxy {
    /// `docker-gen` writes the configuration of a separate nginx from a template.
    static let programs: Set<String> = ["traefik", "nginx-proxy", "caddy-docker-proxy", "docker-gen"]

    private static let nginxVariables = [
        "DEFAULT_HOST", "DEFAULT_EMAIL", "DOCKER_HOST", "TRUST_DOWNSTREAM_PROXY", "HTTPS_METHOD", "HTTP_PORT",
        "HTTPS_PORT", "HSTS", "SSL_POLICY", "RESOLVERS", "DISABLE_ACCESS_LOGS", "ACME_HTTP_CHALLENGE_LOCATION",
        "ENABLE_IPV6", "ENABLE_HTTP2", "ENABLE_HTTP3", "DHPARAM_", "LOG_",
    ]
    private static let nginxDirectories = ["/etc/nginx/conf.d", "/etc/nginx/vhost.d"]
    private static let nginxData = [
        "/tmp/docker.sock", "/etc/nginx/certs", "/etc/nginx/dhparam", "/etc/acme.sh", "/usr/share/nginx/html",
    ]
    private static let caddyVariables: Set<String> = [
        "CADDY_INGRESS_NETWORKS", "CADDY_DOCKER_POLLING_INTERVAL", "CADDY_DOCKER_NO_SCOPE",
    ]

    /// Whether the container is such a proxy, and may restrict access by settings of its own.
    package static func mayGuardAllSites(_ setup: ProxySetup) -> Bool {
        programs.contains(setup.program) && (try? check(setup)) == nil
    }

    static func check(_ setup: ProxySetup) throws {
        guard setup.hasStockImage else { throw ProxyObstacle.foreignImage }
        try setup.requirePublicPorts()
        switch setup.program {
        case "traefik": try TraefikSettings.check(setup)
        case "nginx-proxy": try checkNginx(setup)
        case "caddy-docker-proxy": try checkCaddy(setup)
        default: throw ProxyObstacle.foreignImage
        }
    }

    private static func checkNginx(_ setup: ProxySetup) throws {
        guard setup.arguments.isEmpty else { throw ProxyObstacle.command }
        try setup.requireVariables(among: nginxVariables)
        try setup.requireMounts(within: nginxDirectories + nginxData)
        // A file with this ending makes nginx-proxy ask for client certificates.
        let certificates: [String] = try setup.paths(in: "/etc/nginx/certs")
        if let root = certificates.first(where: { $0.hasByteSuffix("ca.crt") }) { throw ProxyObstacle.setting(root) }
        var files = NginxFiles(setup)
        var route = ForeignRoute(service: "")
        for path in try nginxDirectories.flatMap({ try setup.paths(in: $0) }) {
            for directive in try files.directives(in: try setup.requiredText(at: path), at: path) {
                try NginxTuning.apply(directive, to: &route)
            }
        }
        if let caution = route.caution { throw ProxyObstacle(caution) }
    }

    private static func checkCaddy(_ setup: ProxySetup) throws {
        guard setup.arguments.allSatisfy({ $0 == "docker-proxy" }) else { throw ProxyObstacle.command }
        for name in setup.variables.keys.sorted() where name.hasBytePrefix("CADDY_DOCKER") {
            guard caddyVariables.contains(name) else { throw ProxyObstacle.setting(name) }
        }
        try setup.requireMounts(within: ["/var/run/docker.sock", "/data", "/config"])
    }
}
