import Escaping
import Estate

/// A service's configuration in normalised form, used to test whether a Compose file matches a running container.
struct NormalisedService: Equatable {
    /// The Compose keys to skip when a service is compared key by key with a running container. Some have their own
    /// comparison. The others grant no privileges, and are not read from `docker inspect`.
    private static let leftOut: Set = [
        "cap_add", "deploy", "environment", "hostname", "labels", "logging", "networks", "stdin_open",
    ]

    let environment: [String: String]
    private let labels: [String: String]
    private let privileges: Set<Privilege>
    private let groups: Set<String>
    private let routes: [Route]
    private let isGlobal: Bool
    private var otherKeys: [String: [String]] = [:]

    static func all(of stack: Stack, running: [OldService], in estate: Estate) -> [String: NormalisedService]? {
        guard let rendered = YAMLNode.read(stack.text.reveal())?["services"] else { return nil }
        return stack.services.reduce(into: [:]) { all, service in
            let old = running.first { $0.name == service.name }
            all[service.name] = rendered[service.name].map {
                NormalisedService(service, rendered: $0, running: old, in: estate)
            }
        }
    }

    private init(_ service: Stack.Service, rendered: YAMLNode, running: OldService?, in estate: Estate) {
        environment = Self.pairs(rendered["environment"])
        labels = Self.pairs(rendered["deploy"]?["labels"]).merging(Self.pairs(rendered["labels"])) { _, own in own }
            .filter { !$0.key.hasBytePrefix(Labels.prefix) && !$0.value.isEmpty }
        privileges = Set(service.privileges).subtracting(running?.unnamedPrivileges ?? [])
        groups = Set(service.containerSettings?.groups ?? [])
        routes = service.routes
        isGlobal = service.replicas == nil
        let defaults = YAMLNode.read(running?.defaults.block ?? "")
        for entry in rendered.entries where !Self.leftOut.contains(entry.key) {
            let words = Self.normalised(entry, in: estate)
            if !words.isEmpty, words != defaults?[entry.key].map(Self.words) { otherKeys[entry.key] = words }
        }
    }

    /// Flattens a service key's value into comparable words. Returns an empty array if the value has no effect.
    private static func normalised(_ entry: YAMLNode.Entry, in estate: Estate) -> [String] {
        let value = entry.value
        return switch entry.key {
        case "healthcheck": (value["test"].map(words) ?? []).filter { !["CMD-SHELL", "NONE"].contains($0) }
        case "ulimits":
            value.entries.flatMap {
                [$0.key] + words($0.value["soft"] ?? $0.value) + words($0.value["hard"] ?? $0.value)
            }
        case "cap_drop": words(value).map { $0.uppercased().trimmingBytePrefix("CAP_") }.sorted()
        case "extra_hosts": words(value).filter { !$0.hasByteSuffix(":\(estate.network.service)") }.sorted()
        case "volumes":
            value.items.map {
                $0["type"]?.text == "tmpfs" ? $0["target"]?.text ?? "" : words($0).joined(separator: " ")
            }.sorted()
        case "init", "read_only", "tty": words(value).filter { $0 != "false" }
        default: words(value)
        }
    }

    private static func pairs(_ node: YAMLNode?) -> [String: String] {
        (node?.entries ?? []).reduce(into: [:]) { all, entry in all[entry.key] = entry.value.text }
    }

    /// Flattens a value into words, so that the string and list forms of a command compare as equal.
    private static func words(_ node: YAMLNode) -> [String] {
        if let text = node.text { return text.splitBytes(atAnyOf: "'\"").joined().splitBytes(atAnyOf: " \t\r\n") }
        return node.items.flatMap(words) + node.entries.flatMap { [$0.key] + words($0.value) }
    }
}
