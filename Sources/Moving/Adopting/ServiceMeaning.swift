internal import Escaping
internal import Estate

/// A converted service without the differences of notation, to tell whether a Compose file says the same as a running container.
struct ServiceMeaning: Equatable {
    /// `docker inspect` is not read for these keys, or gives them in another form. Their risky parts are among the other properties.
    private static let leftOut: Set = [
        "deploy", "environment", "extra_hosts", "healthcheck", "hostname", "labels", "logging", "networks",
        "stdin_open", "cap_add",
    ]

    let environment: [String: String]
    private let labels: [String: String]
    private let healthCheck: [String]
    private let privileges: Set<Privilege>
    private let routes: [Route]
    private let otherKeys: [String: [String]]

    /// - Parameter joined: the networks that the containers are on. A file may name them, although a generated one does not.
    static func all(of stack: Stack, joined: Set<String>) -> [String: ServiceMeaning]? {
        guard let rendered = YAMLNode.read(stack.text.reveal())?["services"] else { return nil }
        return stack.services.reduce(into: [:]) { all, service in
            all[service.name] = rendered[service.name].map { ServiceMeaning(service, rendered: $0, joined: joined) }
        }
    }

    private init(_ service: Stack.Service, rendered: YAMLNode, joined: Set<String>) {
        environment = Self.pairs(rendered["environment"])
        labels = Self.pairs(rendered["deploy"]?["labels"]).merging(Self.pairs(rendered["labels"])) { _, own in own }
            .filter { !$0.key.hasBytePrefix(Labels.prefix) && !$0.value.isEmpty }
        healthCheck = (rendered["healthcheck"]?["test"].map(Self.words) ?? []).filter {
            !["CMD-SHELL", "NONE"].contains($0)
        }
        privileges = Set(service.privileges.filter { $0.kind != .externalNetwork || !joined.contains($0.name) })
        routes = service.routes
        let others = rendered.entries.filter { !Self.leftOut.contains($0.key) && $0.value.text != "false" }
        otherKeys = others.reduce(into: [:]) { all, entry in all[entry.key] = Self.words(entry.value) }
    }

    private static func pairs(_ node: YAMLNode?) -> [String: String] {
        (node?.entries ?? []).reduce(into: [:]) { all, entry in all[entry.key] = entry.value.text }
    }

    /// A command as one text has the same words as its list.
    private static func words(_ node: YAMLNode) -> [String] {
        if let text = node.text { return text.splitBytes(atAnyOf: "'\"").joined().splitBytes(atAnyOf: " \t\r\n") }
        return node.items.flatMap(words) + node.entries.flatMap { [$0.key] + words($0.value) }
    }
}
