import Escaping
import Estate

/// Checks the settings of Traefik in its command, its variables and its files.
package enum TraefikSettings {
    private struct Setting {
        /// The components of the key, in lower case.
        var key: [String]
        var value: String

        init(key: String, value: String) {
            self.key = key.lowercased().splitBytes(at: ".").map { $0.bytes(before: "[") }
            self.value = value
        }

        var name: String { key.joined(separator: ".") }

        /// A switch or an empty section also matches the patterns below it.
        func matches(_ pattern: String) -> Bool {
            let parts = pattern.splitBytes(at: ".")
            let isLongEnough = key.count >= parts.count || ["", "true", "false"].contains(value)
            return isLongEnough && zip(key, parts).allSatisfy { $1 == "*" || $0 == $1 }
        }
    }

    private static let defaultFiles: [String] = ["/etc/traefik", "", "/root/.config"].flatMap { directory in
        ["yml", "yaml", "toml"].map { "\(directory)/traefik.\($0)" }
    }

    /// The settings that treat all visitors alike, with everything below them. Middleware has no effect until a router
    /// or an entry point names it. The last lines are those of Traefik 1.
    private static let harmless: [String] = """
        global log accesslog api ping metrics tracing certificatesresolvers serverstransport configfile
        providers.docker.endpoint providers.docker.exposedbydefault providers.docker.network providers.docker.watch
        providers.docker.swarmmode providers.swarm.endpoint providers.swarm.exposedbydefault providers.swarm.network
        providers.file.filename providers.file.directory providers.file.watch
        entrypoints.*.address entrypoints.*.transport entrypoints.*.forwardedheaders entrypoints.*.proxyprotocol
        entrypoints.*.http2 entrypoints.*.http3 entrypoints.*.http.redirections entrypoints.*.http.tls.certresolver
        entrypoints.*.http.tls.domains entrypoints.websecure.asdefault entrypoints.https.asdefault
        http.middlewares tls.certificates tls.stores tls.options.*.minversion tls.options.*.maxversion
        tls.options.*.ciphersuites tls.options.*.curvepreferences tls.options.*.snistrict
        debug loglevel acme defaultentrypoints docker.endpoint docker.domain docker.watch docker.exposedbydefault
        docker.network entrypoints.*.redirect.entrypoint entrypoints.*.tls.certificates
        """.splitBytes(atAnyOf: " \n")

    /// The customary names of the entry points that serve only Traefik's own pages.
    private static let ownEntryPoints: Set<String> = ["traefik", "dashboard", "metrics", "ping"]

    static func check(_ setup: ProxySetup) throws {
        let all = try allSettings(of: setup)
        let dashboards = Set(all.filter { $0.value == "api@internal" }.map { Array($0.key.prefix(3)) })
        for setting in all where !(setting.matches("http.routers") && dashboards.contains(Array(setting.key.prefix(3))))
        {
            try check(setting, ports: setup.ports)
        }
    }

    /// Whether the container is a Traefik that ignores services without `traefik.enable=true`. Settings that cannot
    /// be read fail ``check(_:)`` instead.
    package static func requiresEnableLabel(_ setup: ProxySetup) -> Bool {
        guard setup.program == "traefik", let all = try? allSettings(of: setup) else { return false }
        return all.contains { $0.key.last == "exposedbydefault" && !$0.value.isEmpty && !isTrue($0.value) }
    }

    static func isTrue(_ value: String) -> Bool { ["true", "t", "1"].contains(value.lowercased()) }

    private static func allSettings(of setup: ProxySetup) throws -> [Setting] {
        var all = try settings(in: setup.arguments)
        for (name, value) in setup.variables.sorted(by: { $0.key < $1.key }) where name.hasBytePrefix("TRAEFIK_") {
            all.append(Setting(key: name.trimmingBytePrefix("TRAEFIK_").replacingBytes("_", with: "."), value: value))
        }
        let mainFiles: [String] = try defaultFiles.filter { try setup.text(at: $0) != nil }
        for path in mainFiles + paths(of: "configfile", in: all) { all += try settings(inFile: path, setup) }
        var dynamicFiles = paths(of: "providers.file.filename", in: all)
        for directory in paths(of: "providers.file.directory", in: all) {
            dynamicFiles += try setup.paths(in: directory).filter { !isDataFile($0) }
        }
        guard dynamicFiles.count <= ProxySetup.maximumFiles else { throw ProxyObstacle.tooLarge }
        for path in dynamicFiles { all += try settings(inFile: path, setup) }
        return all
    }

    private static func check(_ setting: Setting, ports: PublishedPorts) throws {
        guard harmless.contains(where: setting.matches) else { throw ProxyObstacle.setting(setting.name) }
        guard setting.key.count == 3, setting.matches("entrypoints.*.address") else { return }
        let isEverywhere = [":", "0.0.0.0:", "[::]:"].contains { setting.value.hasBytePrefix($0) }
        let port: Int = Names.port(setting.value.bytes(before: "/").splitBytes(at: ":").last ?? "") ?? 0
        let isRestricted = ports.restricted.contains(port) && !ownEntryPoints.contains(setting.key[1])
        guard isEverywhere, !isRestricted else { throw ProxyObstacle.privateListener }
    }

    private static func paths(of name: String, in settings: [Setting]) -> [String] {
        settings.filter { $0.name == name }.map { ProxySetup.resolved($0.value, in: "/") }.unique
    }

    private static func isDataFile(_ path: String) -> Bool {
        [".json", ".pem", ".crt", ".key", ".md", ".log", ".gitkeep"].contains { path.hasByteSuffix($0) }
    }

    private static func settings(in arguments: [String]) throws -> [Setting] {
        var all: [Setting] = []
        for word in arguments.drop(while: { Paths.name(of: $0) == "traefik" }) {
            if word.hasBytePrefix("--") {
                let flag = word.trimmingBytePrefix("--")
                all.append(Setting(key: flag.bytes(before: "="), value: flag.bytes(after: "=") ?? ""))
            } else if all.last?.value == "", !word.hasBytePrefix("-") {
                all[all.count - 1].value = word
            } else {
                throw ProxyObstacle.command
            }
        }
        return all
    }

    private static func settings(inFile path: String, _ setup: ProxySetup) throws -> [Setting] {
        let text = try setup.requiredText(at: path)
        let lines = text.splitBytes(at: "\n").filter { !ProxyDirective.split($0).isEmpty }
        if lines.isEmpty { return [] }
        // Traefik runs its files as Go templates, which can produce any setting.
        guard !lines.contains(where: { $0.containsBytes("{{") }) else { throw ProxyObstacle.unreadable(path) }
        if path.hasByteSuffix(".toml"), let tables = TOML.tables(in: text, faults: FaultList(file: path)) {
            return tables.flatMap { settings(in: $0.values, at: $0.name) }
        }
        guard !path.hasByteSuffix(".toml"), let root = YAMLNode.read(text) else { throw ProxyObstacle.unreadable(path) }
        return settings(in: value(of: root), at: "")
    }

    private static func value(of node: YAMLNode) -> YAMLValue {
        if let text = node.text { return .text(text) }
        guard node.items.isEmpty else { return .list(node.items.map { value(of: $0) }) }
        return .mapping(node.entries.map { YAMLValue.Entry(key: $0.key, value: value(of: $0.value)) })
    }

    private static func settings(in value: YAMLValue, at key: String) -> [Setting] {
        var inner: [Setting] = value.items.flatMap { settings(in: $0, at: key) }
        for entry in value.entries { inner += settings(in: entry.value, at: "\(key).\(entry.key)") }
        return inner.isEmpty ? [Setting(key: key, value: value.text ?? "")] : inner
    }
}
