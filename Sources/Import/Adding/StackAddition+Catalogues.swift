import Escaping
import Estate

/// Emulates the template conventions of the Umbrel, Coolify and Dokploy app catalogues. Each `read…` method returns
/// whether it recognised the file.
extension StackAddition {
    /// Adapts an Umbrel app, in which `app_proxy` defines the site and services address each other as `APP_SERVICE_1`.
    /// Returns false for other files.
    func readUmbrel(_ root: YAMLNode) -> Bool {
        let proxy = root["services"]?["app_proxy"]
        guard
            proxy != nil
                || (try? source.text(spec.compose))?.contains("${APP_DATA_DIR}") == true
                    && (try? source.read(resolvePath("umbrel-app.yml"))) != nil
        else { return false }
        let app = (try? source.text(resolvePath("umbrel-app.yml"))).flatMap(YAMLNode.read)?["id"]?.text ?? spec.name
        let services = (root["services"]?.entries ?? []).filter { $0.key != "app_proxy" }
        var exports = umbrelExports()
        for service in services where service.value["network_mode"] == nil {
            changes.set(
                ["services", service.key, "networks", "default", "aliases"],
                to: .texts(["\(app)_\(service.key)_1"])
            )
            // Swarm does not support static IP addresses, so set the address variable to the service's name.
            let address = service.value["networks"]?["default"]?["ipv4_address"]?.text
            if let address, address.hasBytePrefix("$") { exports[address.filter { !"${}".contains($0) }] = service.key }
        }
        if let settings = proxy?["environment"].map(ComposeMerge.keyed) {
            changes.set(["services", "app_proxy"], to: .tagged(.reset, .null))
            routeUmbrelProxy(settings, to: services, exports: exports)
        }
        convention = { [self] variable, _ in
            if ["APP_DOMAIN", "DEVICE_DOMAIN_NAME", "DEVICE_HOSTNAME"].contains(variable) {
                return VariableValue(text: hostName(), isSecret: false)
            }
            if variable == "APP_SEED" { return VariableValue(text: Passwords.hex(64), isSecret: true) }
            let places = ["APP_DATA_DIR": ".", "UMBREL_ROOT": "./umbrel", "TOR_DATA_DIR": "./tor", "APP_ID": app]
            if let value = places[variable] ?? exports[variable] {
                return VariableValue(text: value, isSecret: Passwords.isSecret(variable))
            }
            if variable.hasPrefix("APP_"), variable.hasSuffix("_DATA_DIR") {
                fault("this application needs the data of another Umbrel app", "add `--set \(variable)=PATH`")
            }
            return nil
        }
        return true
    }

    /// Returns the variables in an Umbrel app's `exports.sh`, except those whose value comes from running a command.
    private func umbrelExports() -> [String: String] {
        var exports: [String: String] = [:]
        let lines = (catalogueFile("exports.sh") ?? "").split(separator: "\n").filter {
            $0.hasPrefix("export ") && !$0.contains("$(")
        }
        EnvironmentFile.read(lines.joined(separator: "\n"), into: &exports, faults: catalogueFaults) {
            $0 == "EXPORTS_APP_DIR" ? "." : nil
        }
        return exports
    }

    /// Offers the operator a route to the service that Umbrel's reverse proxy, `app_proxy`, would forward requests to.
    private func routeUmbrelProxy(_ settings: YAMLNode, to services: [YAMLNode.Entry], exports: [String: String]) {
        func setting(_ key: String) -> String {
            Interpolation(
                spend: { self.catalogueFaults.spend($0, of: .bytes, at: nil) },
                lookup: { exports[$0] },
                report: { _ in }
            ).expand(settings[key]?.text ?? "")
        }
        let host = setting("APP_HOST")
        let target = services.first { service in
            service.key == host || host.hasSuffix("_\(service.key)_1") || service.value["container_name"]?.text == host
        }
        let hasLogin = setting("PROXY_AUTH_ADD") != "false"
        let caution =
            hasLogin
            ? "Umbrel protects this application with its own login, but a route without `login` is open to everyone"
            : nil
        guard let target else { return }
        name(ForeignRoute(service: target.key, port: Names.port(setting("APP_PORT")), caution: caution))
    }

    /// Adapts a Coolify template, in which variables such as `SERVICE_URL_WEB_3000` request routes or generated values.
    /// Returns false for other files.
    func readCoolify(_ root: YAMLNode, _ text: String) -> Bool {
        guard ["SERVICE_URL_", "SERVICE_FQDN_", "SERVICE_PASSWORD_", "# slogan:"].contains(where: text.contains) else {
            return false
        }

        let usualPort = text.firstRange(of: "# port: ").flatMap {
            Names.port(String(text[$0.upperBound...].prefix(while: \.isNumber)))
        }
        var names: [String: String] = [:]
        for service in root["services"]?.entries ?? [] where service.value["network_mode"] == nil {
            for entry in service.value["environment"].map(ComposeMerge.keyed)?.entries ?? [] {
                guard let site = Self.coolifySite(namedBy: entry.key), names[site.key] == nil,
                    entry.value.text?.hasBytePrefix("$") != true
                else { continue }
                names[site.key] = name(ForeignRoute(service: service.key, port: site.port ?? usualPort))
            }
        }
        convention = { [self] variable, message in
            if let site = Self.coolifySite(namedBy: variable) {
                return VariableValue(
                    text: (variable.hasPrefix("SERVICE_URL_") ? "https://" : "") + hostName(names[site.key]),
                    isSecret: false
                )
            }
            let words = variable.split(separator: "_").map(String.init)
            // For a variable outside Coolify's `SERVICE_…` convention, use the text in `${NAME:?text}`, which Coolify
            // treats as a suggested value.
            guard words.count > 2, words[0] == "SERVICE" else {
                return suggestedValue(message ?? "")
            }
            let length = Int(words[2]) ?? 32
            switch words[1] {
            case "USER", "LOWERCASEUSER": return VariableValue(text: Passwords.name(), isSecret: false)
            case "PASSWORD", "BASE64": return VariableValue(text: Passwords.make(length), isSecret: true)
            case "PASSWORDWITHSYMBOLS": return VariableValue(text: Passwords.make(length) + "-aA1", isSecret: true)
            case "REALBASE64": return VariableValue(text: Passwords.base64(bytes: length), isSecret: true)
            case "HEX": return VariableValue(text: Passwords.hex(length), isSecret: true)
            default: return nil
            }
        }
        return true
    }

    private struct CoolifySite {
        var key: String
        var port: Int?
    }

    private static func coolifySite(namedBy variable: String) -> CoolifySite? {
        guard variable.hasPrefix("SERVICE_URL_") || variable.hasPrefix("SERVICE_FQDN_") else { return nil }
        let words = variable.split { $0 == "_" || $0 == "-" }.dropFirst(2)
        let port = words.last.flatMap { Names.port(String($0)) }
        return CoolifySite(key: words.dropLast(port == nil ? 0 : 1).joined(), port: port)
    }
}
