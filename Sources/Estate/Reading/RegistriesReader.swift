enum RegistriesReader {
    static func logins(_ cursor: Cursor) -> [RegistryLogin] {
        let example = "`registry.example.org: { user: deploy, password: !secret registry }`"
        var seen: [String: RegistryLogin] = [:]
        return (cursor.mapping(example)?.entries ?? []).compactMap { entry in
            let server = ImageReference.canonicalServer(entry.key)
            if !Names.isServer(server) {
                entry.name.fault(
                    "`\(entry.key)` is not a valid registry name",
                    "use its host name, such as `registry.example.org`"
                )
            }
            guard
                let mapping = entry.value.mapping(
                    "`{ user: deploy, password: !secret registry }`",
                    known: ["user", "password", "namespaces"]
                )
            else { return nil }
            let user = mapping.require("user", "add `user: deploy`")?.text("the user's name, such as `user: deploy`")
            let password = mapping.require("password", "add `password: !secret registry`").flatMap {
                $0.password(secret: "registry")
            }
            let listed = mapping["namespaces"]?.list("a list, such as `namespaces: [weather]`")
            let namespaces: [String]? = listed?.compactMap { namespace($0) }
            guard let user, let password else { return nil }
            var login = RegistryLogin(server: server, user: user, password: password)
            login.namespaces = namespaces
            guard let first = seen[server] else {
                seen[server] = login
                return login
            }
            if first == login {
                entry.name.note("ignored: `\(entry.key)` is Docker Hub, which has this login already")
            } else {
                entry.name.fault(
                    "`\(entry.key)` is Docker Hub, which has another login already",
                    "remove one of the two"
                )
            }
            return nil
        }
    }

    private static func namespace(_ cursor: Cursor) -> String? {
        cursor.text(
            "a user, group or project in lower case, such as `weather` or `weather/site`",
            as: "a valid namespace",
            where: { ImageReference.parts(of: "registry.example/\($0)")?.path == $0 }
        )
    }

    /// Parses the settings of the estate's built-in registry. Returns nil for `registry: off`.
    static func own(_ cursor: Cursor) -> OwnRegistry? {
        if case .scalar(let text, _) = cursor.node.content, cursor.node.tag == nil {
            if text == "off" || text == "false" { return nil }
            cursor.fault(
                "`\(text)` is not a valid value",
                "use `registry: off`, or `registry: { name: registry.internal, port: 5000 }`"
            )
            return nil
        }
        guard
            let mapping = cursor.mapping(
                "`registry: off`, or `{ name: registry.internal, port: 5000 }`",
                known: ["name", "port", "builders", "quota"]
            )
        else { return nil }
        let usual = OwnRegistry()
        let name = mapping["name"]?.text(
            "a host name with a dot, such as `name: registry.internal`",
            as: "a valid registry name",
            where: { Names.isHostName($0) && $0.contains(".") }
        )
        let builders = mapping["builders"]?.list("a list, such as `builders: [10.0.0.50, containers]`") ?? []
        let containers = builders.filter(isContainers)
        let places = builders.filter { !isContainers($0) }
        return OwnRegistry(
            name: name ?? usual.name,
            port: mapping["port"]?.port("a number from 1 to 65535, such as `port: 5000`") ?? usual.port,
            builders: places.compactMap { $0.range("an address, a range such as `10.0.0.48/28`, or `containers`") },
            takesFromContainers: !containers.isEmpty,
            quota: mapping["quota"].flatMap(VolumesReader.quota)
        )
    }

    private static func isContainers(_ cursor: Cursor) -> Bool {
        if case .scalar("containers", _) = cursor.node.content { true } else { false }
    }
}
