import Escaping
import Estate

/// Containerises a site that the old web server serves directly, with the same packages and configuration. The site's
/// files are not modified, so the move can be reversed.
extension Application {
    /// Creates the stack of one site, or of several that share data. They must all have the same web server.
    init(_ name: String, sites served: [OldSite], of old: OldServer, in estate: Estate) {
        self.init(name)
        runsCode = false
        for site in served {
            guard let root = site.root else { continue }
            beginService(for: site)
            if let nginx = site.nginx { addNginx(nginx, root: root, of: old, in: estate) }
            guard let apache = site.apache else { continue }
            addApache(ApacheConversion(apache, root: root, of: old), of: old, in: estate)
            route(site, to: currentService, port: ApacheContainer.port(for: apache), keepsRules: true)
        }
        let names = served.map { $0.names[0] }.joined(separator: " and ")
        origin = "the site\(served.count == 1 ? "" : "s") \(names) of \(served.first?.server ?? "")"
        if served.count > 1 { note("These sites share files or a database, so they form one stack and move together.") }
        writeSiteFiles()
    }

    /// The name of the service of the site that is being added.
    var currentService: String { sites.services.last?.name ?? "web" }

    private mutating func beginService(for site: OldSite) {
        guard !sites.services.isEmpty else { return sites.services.append(SiteStack.Service(name: "web")) }
        let name = unusedServiceName(site.label)
        sites.services.append(SiteStack.Service(name: name, filePrefix: "\(name)-"))
    }

    func unusedServiceName(_ wanted: String) -> String {
        let name = Paths.slug(String(wanted.lowercased().prefix(20)))
        let isFree = !name.isEmpty && !sites.services.contains { $0.name == name }
        return isFree ? name : "\(name)\(sites.services.count + 1)"
    }

    /// Carries over a site's single files, and finds its database.
    ///
    /// - Parameter configuration: lines of the web server's configuration, which may contain a database password.
    /// - Returns: the entries for the service's `volumes` key.
    mutating func carry(_ content: SiteContent, of old: OldServer, configuration: [String]) -> [String] {
        if !content.contains(content.root) { obstacles.append("the document root \(content.root) is not a directory") }
        obstacles += (content.directories + content.files).filter { $0.containsByte(of: ":") }.map {
            "The path \($0) contains a colon, so Docker cannot mount it. Rename it, then adopt again."
        }
        let found = old.databases.logins(in: content.settings + configuration)
        logins = (logins + found).unique
        decide(content.decisions)
        for service in content.localServices(usesMariaDB: !found.isEmpty) { decide(on: service) }
        var mounts: [String] = []
        for (index, path) in content.files.enumerated() {
            let file = "file-\(index + 1)-\(Paths.slug(Paths.name(of: path)))"
            mounts.append(
                mount(secretCopy(of: path, old.files[path] ?? "", called: "FILE_\(index + 1)"), as: file, at: path)
            )
        }
        return mounts
    }

    /// Stores a file's text as a secret, because it may have a password that Trivet does not recognise.
    ///
    /// - Returns: the content of the file in the stack's directory.
    mutating func secretCopy(of path: String, _ text: String, called variable: String) -> String {
        note("\(path) is stored as a secret and mounted read-only. Later changes to it are not copied.")
        return text.isEmpty ? "\n" : placeholder(for: text, called: variable)
    }

    /// Carries over `php.ini` for the command line and for one server API, such as `apache2` or `fpm`.
    ///
    /// - Returns: the entries for the service's `volumes` key.
    mutating func phpSettings(sapi: String, _ content: SiteContent, of old: OldServer) -> [String] {
        var mounts: [String] = []
        for key in (old.found["php-ini"] ?? [:]).keys.sorted() {
            let parts = Paths.components(of: key)
            guard parts.count == 2, Double(parts[0]) != nil, [sapi, "cli"].contains(parts[1]) else { continue }
            let path = "/etc/php/\(parts[0])/\(parts[1])/php.ini"
            let lines = old.lines("php-ini", key).map { phpSetting($0, content) }
            let text = (["; The old server's \(path), followed by the settings from its conf.d."] + lines + [""])
            mounts.append(mount(text.joined(separator: "\n"), as: "php-\(parts[0])-\(parts[1]).ini", at: path))
        }
        return mounts
    }

    private static let sessionSteps =
        "PHP keeps its sessions in a service that does not move. In the stack's `php-*.ini` files, set both "
        + "`session.save_handler = files` and `session.save_path = /var/lib/php/sessions`. Or add that service to the "
        + "stack, as in docs/guides/migrate-server.md#local-services."

    /// Returns a line of `php.ini` without its secret, and adds a decision if the line depends on the old server.
    private mutating func phpSetting(_ line: String, _ content: SiteContent) -> String {
        guard let key = line.splitBytes(atAnyOf: " \t=").first, let value = line.bytes(after: "=") else { return line }
        let words = value.splitBytes(atAnyOf: " \t\"':;")
        if content.runsCode, key != "open_basedir" {
            for path in words where Paths.components(of: path).count > 1 && content.lacks(path) {
                let text = SiteContent.staysBehind(path, reference: "The PHP setting `\(key)` refers to")
                decide(MoveDecision.name("path", for: path), text)
            }
            if key == "session.save_handler", words.first != "files" {
                decide("sessions", Self.sessionSteps)
            }
        }
        let isSecret = ["_pw", "password", "secret", "license"].contains(where: key.hasByteSuffix)
        guard !words.isEmpty, isSecret || value.containsBytes("auth=") else { return line }
        return "\(key) = " + placeholder(for: String(value.drop(while: \.isWhitespace)), called: "PHP_SETTING")
    }

    /// Completes the service of the site that is being added.
    ///
    /// - Parameter ending: the Dockerfile's instructions that start the web server.
    mutating func addWebService(
        _ image: SiteImage,
        ending: String,
        content: SiteContent,
        mounts: [String],
        environment: [String: String] = [:],
        of old: OldServer,
        in estate: Estate
    ) {
        var image = image
        image.require(content.packages)
        sites.image = image
        sites.ending = ending
        var variables = ["DATABASE": DatabaseHost.name, "TZ": image.zone]
        for (key, value) in environment.sorted(by: <) where key != "DATABASE" {
            variables[key] =
                OldSecrets.isSecret(key, value) ? "${\(variable(key, holding: value))}" : Escape.dollars(value)
        }
        if let index = sites.services.indices.last {
            sites.services[index].content = content
            sites.services[index].fileMounts = mounts
            sites.services[index].environment = variables
        }
        plan.build = "\(estate.registry?.server ?? "")/\(name):1"
        obstacles = (obstacles + image.obstacles).unique
        guard runsCode else { return }
        decide(image.decisions)
        if old.lines("host", "ports").contains(where: { $0.hasSuffix(" 25") }) {
            decide("mail", "The old server's mail server does not move. If the site sends mail, configure a relay.")
        }
    }

    mutating func decide(_ decisions: [MoveDecision]) {
        for decision in decisions { decide(decision.name, decision.text) }
    }

    /// Adds a file to the stack, and returns the entry for `volumes` that mounts it.
    mutating func mount(_ text: String, as file: String, at path: String) -> String {
        let file = (sites.services.last?.filePrefix ?? "") + file
        files[file] = text
        return "./\(file):\(Escape.dollars(path)):ro"
    }

    /// Stores a value as a secret, and returns the text that stands for it in a mounted file.
    mutating func placeholder(for value: String, called wanted: String) -> String {
        SecretPlaceholder.text(for: variable(wanted, holding: value))
    }
}
