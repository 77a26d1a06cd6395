import Escaping
import Estate

/// Containerises a site that nginx serves. The container runs nginx and PHP-FPM with the site's own configuration.
extension Application {
    private static let nginxStarter = "/usr/local/bin/start-site"
    /// The directory of the default error pages, which nginx's package provides.
    private static let nginxPages = "/usr/share/nginx/html"

    /// Adds the service for a site that nginx serves from its own files.
    mutating func addNginx(_ site: NginxSite, root: String, of old: OldServer, in estate: Estate) {
        var container = NginxContainer(site)
        let directives = container.http.flattened
        let content = Self.content(of: site, directives, root: root, on: old)
        let pools = connectPools(&container, of: site, on: old)
        let settings = directives.named("fastcgi_param").flatMap(\.arguments) + pools.flatMap(\.settings).map(\.value)
        var mounts = carry(content, of: old, configuration: settings)
        runsCode = runsCode || !pools.isEmpty
        accountForServerBlocks(of: site)
        let linkPaths: [String] = ApacheLocations([], root: root).paths(links: content.checkedLinks)
        plan.checkedPaths = ((plan.checkedPaths ?? []) + linkPaths).unique
        for directive in directives { accountForDependencies(of: directive, in: site, content, old) }

        var image = sites.image ?? SiteImage(of: old)
        image.require(["nginx"])
        let account = site.main.named("user").flatMap(\.arguments)
        image.add(users: account, groups: account)
        mounts += carry(pools, content, in: &image, of: old)
        container.http = container.http.rewritten { hidingSecrets(in: $0) }
        let configuration = container.text(realIP: Self.realIPSettings(in: estate))
        mounts.append(mount(configuration, as: "nginx.conf", at: "/etc/nginx/nginx.conf"))
        let script = NginxContainer.startScript(preparation: FPMPool.startCommands(for: pools))
        mounts.append(mount(script, as: "start-site", at: Self.nginxStarter))
        let ending = "CMD [\"with-database\", \"bash\", \"\(Self.nginxStarter)\"]"
        addWebService(image, ending: ending, content: content, mounts: mounts, of: old, in: estate)
        let keepsRules = !site.verifiesClients && !site.server.isPrivate
        route(OldSite(nginx: site), to: currentService, port: 80, keepsRules: keepsRules)
    }

    /// Records what the rehearsal needs, and the decisions that served and proxied sites have in common.
    mutating func accountForServerBlocks(of site: NginxSite) {
        plan.checkedPaths = ((plan.checkedPaths ?? []) + site.checkedPaths).unique
        plan.accessLogs = ((plan.accessLogs ?? []) + site.accessLogs).unique
        if let problem = site.problem {
            obstacles.append(
                "Trivet cannot read all of nginx's configuration: \(problem). Change it, then adopt again."
            )
        }
        for pattern in site.server.namePatterns {
            let text = "nginx also serves the names that match `\(pattern)`. Add a route for each one that you need."
            decide(MoveDecision.name("names", for: pattern), text)
        }
        for twin in site.twins where !twin.onlyRedirects && twin.rules.text() != site.server.rules.text() {
            decide(twin.directive, "has other rules for this site. Only those at \(site.server.directive.place) move.")
        }
        if let trust = (site.server.rules.flattened + site.shared).named("set_real_ip_from").first {
            decide(trust, "does not move. If that proxy stays in front of the edge, the site sees only its addresses.")
        }
    }

    /// Records a decision about a directive.
    ///
    /// - Parameter predicate: the rest of a sentence whose subject is the directive.
    mutating func decide(_ directive: NginxDirective, _ predicate: String) {
        decide(MoveDecision.name("nginx", for: directive.summary), "\(directive.summary) \(predicate)")
    }

    private static func content(of site: NginxSite, _ directives: [NginxDirective], root: String, on old: OldServer)
        -> SiteContent
    {
        var content = SiteContent(root: root, of: old, in: SiteSurroundings(of: OldSite(nginx: site), on: old))
        for path in directives.compactMap({ servedPath(of: $0, in: site) }) where !SiteContent.isDatabaseConsole(path) {
            content.add(path)
        }
        return content
    }

    /// Returns the directory or password file that a directive names, unless it belongs to nginx's package.
    private static func servedPath(of directive: NginxDirective, in site: NginxSite) -> String? {
        if directive.name == "auth_basic_user_file" { return Paths.join(site.directory, directive.value) }
        guard ["root", "alias"].contains(directive.name) else { return nil }
        let path = NginxSite.fixedPath(directive.value)
        return path == nginxPages ? nil : path
    }

    /// Finds the PHP-FPM pools that the site uses, and points each `fastcgi_pass` directly to its pool's socket.
    private mutating func connectPools(_ container: inout NginxContainer, of site: NginxSite, on old: OldServer)
        -> [FPMPool]
    {
        let known = FPMPool.all(of: old)
        var used: [FPMPool] = []
        container.http = container.http.rewritten { directive in
            guard directive.name == "fastcgi_pass" else { return directive }
            let addresses = site.backends(of: directive)
            guard let pool = known.first(where: { pool in addresses.contains { pool.listens(at: $0, on: old) } }) else {
                obstacles.append(
                    "\(directive.summary) does not lead to a PHP-FPM pool in /etc/php. "
                        + "Remove the directive if it is unused, or write the site's stack by hand."
                )
                return directive
            }
            used.append(pool)
            guard let socket = pool.socket else { return directive }
            return NginxDirective(words: ["fastcgi_pass", "unix:\(socket)"])
        }
        return used.unique
    }

    /// Adds a decision if a directive that is carried over needs something that the container does not have.
    private mutating func accountForDependencies(
        of directive: NginxDirective,
        in site: NginxSite,
        _ content: SiteContent,
        _ old: OldServer
    ) {
        let name = directive.name
        let staysBehind = "which is not copied. If the site needs it, mount it in compose.yaml."
        if let path = Self.servedPath(of: directive, in: site) {
            let isUnknown = directive.value.containsByte(of: "$") && !content.contains(path)
            let isOmitted = SiteContent.isDatabaseConsole(path) && content.lacks(path)
            if isUnknown || isOmitted { decide(directive, "refers to \(directive.value), \(staysBehind)") }
        } else if (name.hasSuffix("_pass") && name != "fastcgi_pass") || name == "resolver" {
            decide(directive, "connects to a service that does not move. Check its address in nginx.conf.")
        } else if directive.words.contains(where: { $0.containsBytes("$ssl_") }) {
            decide(directive, "uses a TLS variable, which is empty behind the edge. Change it in nginx.conf.")
        } else if let path = Self.filePaths(in: directive).first(where: { !content.contains($0) }) {
            decide(directive, "refers to \(path), \(staysBehind)")
        }
    }

    /// Returns the arguments that name files. Most other arguments that start with a slash are URL paths.
    private static func filePaths(in directive: NginxDirective) -> [String] {
        let name = directive.name
        let scriptParameters = ["SCRIPT_FILENAME", "DOCUMENT_ROOT", "PHP_VALUE", "PHP_ADMIN_VALUE"]
        let namesFiles =
            ["_file", "_certificate", "_certificate_key", "_crl", "_store"].contains(where: name.hasByteSuffix)
            || ["geoip", "js_", "lua_", "perl_", "xslt_", "xml_", "passenger_"].contains(where: name.hasBytePrefix)
            || (name == "fastcgi_param" && scriptParameters.contains(directive.value))
        guard namesFiles else { return [] }
        let words = directive.arguments.flatMap { $0.splitBytes(atAnyOf: "= \n") }
        return words.filter(Paths.isAbsolute).map { $0.bytes(before: "$") }
    }

    /// Replaces the tokens and passwords in a directive with placeholders.
    private mutating func hidingSecrets(in directive: NginxDirective) -> NginxDirective {
        let name = directive.name
        let label = directive.words.dropLast().joined(separator: " ").lowercased()
        let value = directive.arguments.last ?? ""
        let isSecret = OldSecrets.isSecret(label, value) || label.containsBytes("authorization")
        var changed = directive
        if name == "map", isSecret, let entries = directive.block, !entries.isEmpty {
            let table = placeholder(for: String(entries.text().dropLast(2)), called: "NGINX_MAP")
            changed.block = [NginxDirective(words: [table])]
        } else if (name == "if" && isSecret) || name.hasPrefix("secure_link_") {
            let arguments = directive.words.dropFirst().joined(separator: " ")
            changed.words = [name, placeholder(for: arguments, called: "NGINX_RULE")]
        } else if ["fastcgi_param", "proxy_set_header", "set"].contains(name), directive.words.count > 2 {
            let key = directive.value
            let literal = directive.arguments[1]
            let isCredential = OldSecrets.isSecret(key, literal) || key.lowercased() == "authorization"
            guard isCredential, !literal.isEmpty, !literal.hasBytePrefix("$") else { return directive }
            changed.words[2] = directive.words[2].replacingBytes(literal, with: placeholder(for: literal, called: key))
        }
        return changed
    }
}
