import Escaping
import Estate
import Import

extension Application {
    /// Adds the service for a site that Apache serves from its own files.
    mutating func addApache(_ conversion: ApacheConversion, of old: OldServer, in estate: Estate) {
        let content = conversion.content
        let directives = conversion.applicable
        let modules = ApacheModule.all(of: old)
        var image = apacheImage(modules, for: directives, of: old)
        var environment: [String: String] = [:]
        for line in old.lines("web", "environment") where Names.isVariable(line.bytes(before: "=")) {
            environment[line.bytes(before: "=")] = line.bytes(after: "=")
        }
        var site = conversion.site
        let pools = connectPools(of: &site, for: directives, on: old)
        var settings: [String] = directives.filter(\.setsValue).flatMap(\.arguments)
        settings += environment.values
        settings += pools.flatMap(\.settings).map(\.value)
        runsCode = runsCode || content.runsCode
        var mounts = carry(content, of: old, configuration: settings)
        mounts += phpSettings(sapi: "apache2", content, of: old)
        mounts += carry(pools, content, in: &image, of: old)
        let container = ApacheContainer(
            site: site.rewritten { withoutSecret($0) },
            modules: modules,
            pools: pools,
            usesTLS: conversion.original.main.usesTLS
        )
        mounts += addFiles(of: container)
        addWebService(
            image,
            ending: ApacheContainer.dockerfileEnding,
            content: content,
            mounts: mounts,
            environment: environment,
            of: old,
            in: estate
        )
        decide(conversion.decisions)
        obstacles += conversion.obstacles
        plan.checkedPaths = ((plan.checkedPaths ?? []) + conversion.checkedPaths).unique
        plan.accessLogs = ((plan.accessLogs ?? []) + conversion.original.accessLogs).unique
    }

    private mutating func apacheImage(_ modules: [ApacheModule], for directives: [ApacheDirective], of old: OldServer)
        -> SiteImage
    {
        obstacles += modules.filter { $0.packageName == nil }.map {
            "Apache loads \($0.path), which belongs to no package. Disable or replace the module, then adopt again."
        }
        var image = sites.image ?? SiteImage(of: old)
        image.require(["apache2"] + modules.compactMap(\.packageName))
        let accounts = directives.named("user", "group", "assignuserid", "suexecusergroup").flatMap(\.arguments)
        image.add(users: accounts, groups: accounts)
        return image
    }

    /// Finds the PHP-FPM pools that the site uses, and points its directives directly to their sockets.
    private mutating func connectPools(of site: inout ApacheSite, for directives: [ApacheDirective], on old: OldServer)
        -> [FPMPool]
    {
        let known = FPMPool.all(of: old)
        var pools: [String: FPMPool] = [:]
        for directive in directives {
            guard let address = directive.fastCGIAddress else { continue }
            pools[address] = known.first { $0.listens(at: address, on: old) }
            guard pools[address] == nil else { continue }
            decide(
                MoveDecision.name("directive", for: directive.description),
                "\(directive.description) leads to no PHP-FPM pool in /etc/php. Add that FastCGI server to the stack."
            )
        }
        site = site.rewritten { directive in
            guard let address = directive.fastCGIAddress, let socket = pools[address]?.socket else { return directive }
            var changed = directive
            changed.argumentText = directive.argumentText.replacingBytes(address, with: socket)
            return changed
        }
        return pools.sorted { $0.key < $1.key }.map(\.value).unique
    }

    /// Returns the entries for the service's `volumes` key.
    private mutating func addFiles(of container: ApacheContainer) -> [String] {
        var mounts = [
            mount(container.serverConfiguration, as: "apache2.conf", at: "/etc/apache2/apache2.conf"),
            mount(container.siteConfiguration, as: "site.conf", at: "/etc/apache2/site.conf"),
            mount(container.startScript, as: "start-site", at: ApacheContainer.startScriptPath),
        ]
        if container.usesTLS {
            mounts.append(mount(container.proxyConfiguration, as: "haproxy.cfg", at: "/etc/haproxy/haproxy.cfg"))
        }
        return mounts
    }

    /// Replaces a secret in a directive with a placeholder. Quotes and escapes stay as they were written.
    private mutating func withoutSecret(_ directive: ApacheDirective) -> ApacheDirective {
        var changed = directive
        let words = directive.arguments
        if directive.setsValue, words.count == 2, OldSecrets.isSecret(words[0], words[1]) {
            let key = directive.argumentText.prefix { !$0.isWhitespace }
            let value = String(directive.argumentText[key.endIndex...].drop(while: \.isWhitespace))
            let hidden = value.containsBytes(words[1]) ? words[1] : value
            let replacement = placeholder(for: hidden, called: words[0])
            changed.argumentText = "\(key) " + value.replacingBytes(hidden, with: replacement)
        } else if directive.holdsCredentials {
            changed.argumentText = placeholder(for: directive.argumentText, called: directive.name.uppercased())
        }
        return changed
    }

    /// Adds a decision for each directive that is lost when a route replaces a site that only proxies requests.
    mutating func accountForProxy(apache oldSite: OldSite, of old: OldServer) {
        guard let site = oldSite.apache else { return }
        let inherited = site.global.filter { ["header", "requestheader"].contains($0.key) } + site.globalURLSections
        let directives = site.main.directives + inherited
        for directive in directives where !directive.isReplacedByRoute {
            decide(
                MoveDecision.name("directive", for: directive.description),
                "\(directive.description) no longer applies, because a route replaces the Apache site. "
                    + "If the application needs it, add its equivalent under `edge.routes`."
            )
        }
        decide(site.virtualHostDecisions)
        let paths = ApacheLocations(directives, root: site.main.root).paths()
        plan.checkedPaths = ((plan.checkedPaths ?? []) + paths).unique
        plan.accessLogs = ((plan.accessLogs ?? []) + site.accessLogs).unique
    }
}

extension ApacheDirective {
    /// Whether the arguments are the name and value of a setting for the site's code.
    fileprivate var setsValue: Bool {
        ["setenv", "perlsetenv", "perlsetvar", "fcgidinitialenv", "php_value", "php_admin_value"].contains(key)
    }

    fileprivate var holdsCredentials: Bool {
        let words = arguments
        switch key {
        case "authldapbindpassword", "sessioncryptopassphrase", "dbdparams", "authbasicfake", "oidcclientsecret",
            "oidccryptopassphrase":
            return true
        case "requestheader" where words.count > 2:
            return words[1].lowercased() == "authorization" || OldSecrets.isSecret(words[1], words[2])
        case "setenvif", "setenvifnocase", "setenvifexpr", "rewritecond", "if", "elseif":
            return comparesWithSecret
        case "require": return words.first?.lowercased() == "expr" && comparesWithSecret
        default:
            let authorities = words.compactMap { $0.bytes(after: "://")?.bytes(before: "/") }
            return children == nil && authorities.contains { $0.containsByte(of: "@") }
        }
    }

    /// Whether a condition seems to compare a part of the request with a token or password.
    private var comparesWithSecret: Bool {
        let text = argumentText.lowercased()
        let hasScheme = text.containsBytes("bearer") || text.containsBytes("basic")
        return OldSecrets.isSecret(text, text) || (text.containsBytes("authorization") && hasScheme)
    }

    /// Whether a plain route does what the directive did, or makes it unnecessary.
    fileprivate var isReplacedByRoute: Bool {
        if let children {
            let movesPath = arguments != ["/"] && !children.named("proxypass").isEmpty
            return !movesPath && children.allSatisfy(\.isReplacedByRoute)
        }
        let words = arguments.map { $0.lowercased() }
        switch key {
        case "servername", "serveralias", "serveradmin", "serversignature", "documentroot", "loglevel", "order",
            "proxypreservehost", "proxyrequests", "proxypassreverse", "proxytimeout", "proxyvia", "proxyaddheaders",
            "rewriteengine", "rewritecond", "allowencodedslashes", "ssloptions", "sslproxyengine":
            return true
        case "proxypass":
            let path = words.first.flatMap { Paths.isAbsolute($0) ? $0 : nil } ?? "/"
            let target = words.first { $0.hasBytePrefix("http://") }?.bytes(after: "://")
            return path == "/" && target.map { Paths.components(of: $0).count } == 1
        case "rewriterule": return usesLocalService && argumentText.containsBytes("ws://")
        case "requestheader":
            return words.contains { ["x-forwarded-proto", "x-forwarded-for", "x-real-ip"].contains($0) }
        case "require", "allow": return !restrictsAccess
        default: return concernsMachine && !asksForClientCertificate
        }
    }
}
