import Escaping

enum StacksReader {
    private static let keys = [
        "compose", "routes", "private_ports", "public_ports", "update", "env", "volumes", "metrics", "paused", "from",
        "reads", "dumps", "published",
    ]

    static func read(_ cursor: Cursor) -> [StackSpec] {
        let stacks = (cursor.mapping("`site: { compose: stacks/site.yaml }`")?.entries ?? []).compactMap(stack)
        return stacks.sorted { $0.name < $1.name }
    }

    private static func stack(_ entry: MappingCursor.Entry) -> StackSpec? {
        if !Names.isStack(entry.key) {
            entry.name.fault(
                "`\(entry.key)` is not a valid stack name",
                "use up to 40 lower-case letters, digits and dashes, such as `site`"
            )
        }
        guard let mapping = entry.value.mapping("`\(entry.key): { compose: stacks/\(entry.key).yaml }`", known: keys)
        else {
            return nil
        }
        let file = "`compose: stacks/\(entry.key).yaml`"
        let named = mapping.require("compose", "add \(file)")
        let listed = named?.isList == true ? named?.list("a list of files") : nil
        if listed?.isEmpty == true { named?.fault("the list of Compose files is empty", "use \(file)") }
        let paths = (listed ?? named.map { [$0] } ?? []).compactMap {
            $0.text("the Compose file's path, such as \(file)", where: { !$0.isEmpty }, { _ in "the path is empty" })
        }
        let update = mapping["update"].map(UpdateReader.read)
        var stack = StackSpec(
            name: entry.key,
            compose: paths.first ?? "",
            overrides: listed == nil ? nil : Array(paths.dropFirst()),
            routes: mapping["routes"].map(RoutesReader.ofStack) ?? [],
            update: update?.policy ?? .off,
            environment: (mapping["env"].map(environment) ?? []).sorted { $0.name < $1.name },
            volumes: mapping["volumes"].map(VolumesReader.read) ?? [],
            metrics: (mapping["metrics"].map(metrics) ?? []).sorted { $0.service < $1.service }
        )
        stack.updateRule = update?.rule ?? UpdateRule()
        stack.relayedPorts = RelayedPortsReader.read(in: mapping)
        stack.dumps = mapping["dumps"].map(BackupReader.dumps) ?? [:]
        stack.reads = mapping["reads"]?.list("a list of paths, such as `reads: [stacks/\(entry.key)]`")?.compactMap {
            $0.text("a path")
        }
        stack.isPaused = mapping["paused"]?.flag() ?? false
        stack.isPublished = mapping["published"]?.flag()
        stack.from = mapping["from"]?.text(
            "the old server, such as `from: root@old.example`",
            as: "a valid SSH login",
            where: { SSHTarget(login: $0) != nil }
        )
        return stack
    }

    /// Parses Prometheus endpoints of the form `service: port/path`, such as `app: 80/metrics`.
    private static func metrics(_ cursor: Cursor) -> [ServiceMetrics] {
        let example = "the port and the path, such as `app: 80/metrics`"
        return (cursor.mapping("`metrics: { app: 80/metrics }`")?.entries ?? []).compactMap { entry in
            guard let text = entry.value.text(example) else { return nil }
            let path = text.bytes(after: "/").map { "/" + $0 } ?? ""
            guard Names.isCompose(entry.key), let port = Names.port(text.bytes(before: "/")),
                path.utf8.allSatisfy({ (33...126).contains($0) && !"\"\\ ".utf8.contains($0) })
            else {
                entry.value.fault("`\(text)` is not a valid metrics endpoint", "use \(example)")
                return nil
            }
            return ServiceMetrics(service: entry.key, port: port, path: path.isEmpty ? "/metrics" : path)
        }
    }

    private static func environment(_ cursor: Cursor) -> [EnvironmentValue] {
        (cursor.mapping("`env: { TAG: stable, TOKEN: !secret token }`")?.entries ?? []).compactMap { entry in
            if !Names.isVariable(entry.key) {
                entry.name.fault(
                    "`\(entry.key)` is not a valid variable name",
                    "use letters, digits and underscores, such as `TAG`"
                )
            }
            if entry.value.isSecret {
                return entry.value.secret().map { EnvironmentValue(name: entry.key, value: .secret($0)) }
            }
            let form = "a string or a number, `\"\"` for an empty value, or `!secret NAME`"
            return entry.value.text(form).map { EnvironmentValue(name: entry.key, value: .text($0)) }
        }
    }
}
