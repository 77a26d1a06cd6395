import Escaping
import Estate
import Import

/// Accounts for every directive that applies to a site.
///
/// The container runs the same Apache, so a directive is carried over unchanged by default. It is omitted if it only
/// concerns the machine or another site. It becomes a decision if it depends on something that does not move.
struct ApacheConversion {
    private let old: OldServer
    let original: ApacheSite
    /// The site with only the directives that are carried over.
    private(set) var site: ApacheSite
    private(set) var content: SiteContent
    private(set) var decisions: [MoveDecision] = []
    private(set) var obstacles: [String] = []
    private var decidedSubjects: Set<String> = []

    init(_ original: ApacheSite, root: String, of old: OldServer) {
        self.old = old
        self.original = original
        site = original
        content = SiteContent(root: root, of: old, in: SiteSurroundings(of: OldSite(apache: original), on: old))
        for alias in original.own.flattened where alias.isAlias {
            if let path = alias.neededPath { content.add(path) }
        }
        assignGlobalAliases()
        for directory in (content.directories + [root]).unique {
            for rules in old.facts(.inheritedRules, about: directory) {
                content.add(rules.value, reference: "\(directory) inherits the rules in")
            }
        }
        omitOtherSitesDirectories()
        omitReplacedDirectives()
        carryNamedFiles()
        for directive in applicable { checkDependencies(of: directive) }
        decisions += original.virtualHostDecisions
    }

    /// The directives at every depth that can affect a request to the site, including those in `.htaccess` files.
    var applicable: [ApacheDirective] { (relevantGlobal + site.own + accessFiles).flattened }

    /// The URL paths that the rehearsal must compare.
    var checkedPaths: [String] {
        let locations = ApacheLocations(relevantGlobal + site.main.directives + accessFiles, root: content.root)
        return locations.paths(links: content.checkedLinks)
    }

    /// The server-wide directives, without the sections for directories that the container does not have.
    private var relevantGlobal: [ApacheDirective] {
        let aliased = (site.global + site.own).filter(\.isAlias).compactMap(\.neededPath)
        return site.global.filter { section in
            section.directory.map { Self.overlaps($0, content.spellings + aliased) } ?? true
        }
    }

    /// Each `.htaccess` file of the site, as the `<Directory>` section that it is equivalent to.
    private var accessFiles: [ApacheDirective] {
        (old.found["htaccess"] ?? [:]).filter { content.contains($0.key) }.sorted(by: <).map { path, text in
            ApacheDirective(
                name: "Directory",
                argumentText: "\"\(Paths.directory(of: path))\"",
                children: ApacheDirective.parse(text, file: path)
            )
        }
    }

    /// A server-wide alias is part of every site, but its files can only move with one of them.
    private mutating func assignGlobalAliases() {
        let aliases = site.global.flattened.filter(\.isAlias)
        let ownURLs = site.main.directives.filter(\.isAlias).compactMap(\.arguments.first)
        let isOnlySite = original.neighbours.allSatisfy { $0.names.isEmpty }
        for path in aliases.compactMap(\.neededPath).unique {
            let group = aliases.filter { $0.neededPath == path }
            let alias = group.named("alias", "scriptalias").first ?? group[0]
            let url = alias.arguments.first ?? ""
            let name = "alias-\(Paths.slug(url).prefix(24))"
            let start = "\(alias.description) serves \(path) as \(url) on every site."
            let isOverridden = ownURLs.contains(url)
            if content.isStateless(path) {
                content.add(path)
            } else if content.contains(path) {
                guard !isOnlySite else { continue }
                let text = "\(start) It moves with this site, and other sites would still use the old copy."
                decisions.append(MoveDecision(name: name, text: text + " Put the alias in this site's <VirtualHost>."))
            } else if !isOverridden, !SiteContent.isDatabaseConsole(path), isOnlySite || usesOwnDatabase(path) {
                content.add(path)
            } else {
                site.global = site.global.rewritten { group.contains($0) ? nil : $0 }
                guard !isOverridden else { continue }
                let text =
                    "\(start) It stays on the old server, so this site will no longer have \(url). To move it with "
                    + "this site, put the alias in the site's <VirtualHost>, remove the stack and adopt again."
                decisions.append(MoveDecision(name: name, text: text))
            }
        }
    }

    /// Whether the scripts in a directory use the site's database and no other.
    private func usesOwnDatabase(_ directory: String) -> Bool {
        let scripts = old.files.filter { Paths.isWithin($0.key, directory) }.map(\.value)
        let used = Set(old.databases.logins(in: scripts).map(\.database))
        return !used.isEmpty && used.isSubset(of: old.databases.logins(in: content.settings).map(\.database))
    }

    /// Omits the server-wide sections for other sites' directories, which may contain those sites' secrets.
    private mutating func omitOtherSitesDirectories() {
        let roots = original.neighbours.compactMap(\.root)
        let own = content.spellings + content.files
        site.global.removeAll { section in
            guard let directory = section.directory else { return section.key == "documentroot" }
            return roots.contains { Paths.isWithin(directory, $0) } && !Self.overlaps(directory, own)
        }
    }

    private mutating func omitReplacedDirectives() {
        let all = applicable
        obstacles += all.filter(\.asksForClientCertificate).map {
            "\($0.description) asks for client certificates, which cannot reach a site behind the edge. "
                + "Protect the site in another way, then adopt again."
        }
        let replaced: KeyValuePairs = [
            "remoteip": "The edge passes on visitors' addresses. Make it trust any proxy in front of the estate.",
            "rpaf": "The edge passes on visitors' addresses. Make it trust any proxy in front of the estate.",
            "sec": "The site will run without ModSecurity, unless you add its rules to the image.",
        ]
        for (prefix, advice) in replaced {
            guard let first = all.first(where: { $0.key.hasBytePrefix(prefix) }) else { continue }
            decide("directive", about: prefix, "\(first.description) and related directives are omitted. \(advice)")
        }
        site = site.rewritten { directive in
            let isReplaced = replaced.contains { directive.key.hasBytePrefix($0.key) }
            return isReplaced || directive.concernsMachine ? nil : directive
        }
    }

    private mutating func carryNamedFiles() {
        for directive in (relevantGlobal + site.own).flattened where directive.key != "documentroot" {
            if let path = directive.neededPath { content.add(path) }
        }
        for directive in accessFiles.flattened.named("authuserfile", "authgroupfile") {
            guard let path = directive.neededPath, old.exists(path) else { continue }
            let realPath = old.facts(.real, about: path).first?.value ?? path
            // Tutorials put password files into /etc, where an `.htaccess` file may name nothing else.
            if ["htpasswd", "htgroup", "htdigest"].contains(where: realPath.containsBytes) {
                content.add(path)
            } else {
                content.add(path, reference: "\(directive.description) refers to")
            }
        }
    }

    private mutating func checkDependencies(of directive: ApacheDirective) {
        for path in directive.mentionedPaths where Paths.components(of: path).count > 1 && content.lacks(path) {
            decide("path", about: path, SiteContent.staysBehind(path, reference: "\(directive.description) refers to"))
        }
        if directive.usesLocalService, directive.fastCGIAddress == nil {
            let text = "\(directive.description) connects to a service that stays on the old server."
            decide("directive", about: directive.description, text + " Move that service, and change the address.")
        }
        if directive.key == "userdir", directive.arguments.first != "disabled" {
            let text = "\(directive.description) serves users' home directories, which stay on the old server."
            decide("directive", about: "userdir", text + " To move one, add an `Alias` for it and adopt again.")
        }
    }

    private mutating func decide(_ kind: String, about subject: String, _ text: String) {
        let name = MoveDecision.name(kind, for: subject)
        guard decidedSubjects.insert("\(kind) \(subject)").inserted else { return }
        decisions.append(MoveDecision(name: name, text: text))
    }

    private static func overlaps(_ directory: String, _ others: [String]) -> Bool {
        others.contains { Paths.isWithin($0, directory) || Paths.isWithin(directory, $0) }
    }
}

extension ApacheSite {
    func rewritten(_ change: (ApacheDirective) -> ApacheDirective?) -> ApacheSite {
        var site = self
        site.global = global.rewritten(change)
        site.main.section.children = main.directives.rewritten(change)
        site.plainTwin?.section.children = plainTwin?.directives.rewritten(change)
        return site
    }

    /// The decisions about names, addresses and virtual hosts that the site's routes do not cover.
    var virtualHostDecisions: [MoveDecision] {
        var decisions: [MoveDecision] = []
        let names = main.names
        let lost = (main.allNames + (plainTwin?.allNames ?? [])).filter { $0.contains(".") && !names.contains($0) }
        if !lost.isEmpty {
            let text = "No route was added for \(lost.unique.joined(separator: ", ")). Add those that the site needs."
            decisions.append(MoveDecision(name: "names", text: text))
        }
        let addresses = main.section.arguments
        if !addresses.contains(where: Self.isPublic) {
            let text =
                "Apache serves the site only at \(addresses.joined(separator: " ")), but its route will be public. "
                + "If the site is private, restrict the route under `edge.routes`."
            decisions.append(MoveDecision(name: "address", text: text))
        }
        var others = duplicates
        if let plainTwin, plainTwin.root != main.root { others.append(plainTwin) }
        for host in others where host.usesTLS || !host.redirectsToHTTPS {
            let place = host.section.description
            let text = "\(place) serves other content under the site's name. That content stays on the old server."
            decisions.append(MoveDecision(name: MoveDecision.name("virtual-host", for: place), text: text))
        }
        return decisions
    }

    private static func isPublic(_ address: String) -> Bool {
        let privateNetworks = ["127.", "localhost", "[::1]", "[fd", "10.", "100.", "172.", "192.168."]
        let hasWebPort = !address.containsBytes(":") || [":80", ":443", ":*"].contains(where: address.hasByteSuffix)
        return hasWebPort && !privateNetworks.contains(where: address.hasBytePrefix)
    }
}
