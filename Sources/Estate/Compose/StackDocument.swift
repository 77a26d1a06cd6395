/// A stack's file on its way to Docker, with what only the host that deploys it knows.
package struct StackDocument: Sendable {
    private var root: YAMLValue

    /// - Parameter text: as Trivet rendered it.
    package init(_ text: String) throws {
        let events = YAMLEvents(text)
        _ = try events.next()
        root = try Self.value(events.next(), events)
    }

    /// Its dollars were doubled when it was rendered.
    package var text: String { YAMLWriter.write(root, doublingDollars: false) }

    package mutating func setImage(_ image: String, of service: String) {
        root["services"]?[service]?["image"] = .text(image)
    }

    package mutating func setHealthTimeout(nanoseconds: Int, of service: String) {
        root["services"]?[service]?["healthcheck"]?["timeout"]? = .text("\(nanoseconds)ns")
    }

    /// - Parameter replicas: for the day on which it is resumed.
    package mutating func pause(_ service: String, replicas: Int) {
        root["services"]?[service]?["deploy"]?["replicas"] = .number("0")
        root["services"]?[service]?["deploy"]?["labels"]?[Labels.paused] = .text("\(replicas)")
    }

    /// Gives the stack a network of its own in the place of an external one.
    package mutating func replaceNetwork(_ name: String) {
        for network in root["networks"]?.entries ?? [] where network.value["name"]?.text == name {
            root["networks"]?[network.key] = .texts(["driver": "overlay"])
        }
    }

    /// Docker before 25, as Debian 12 has it, knows no `start_interval`.
    package mutating func fit(toDocker version: String) {
        guard let major = version.split(separator: ".").first.flatMap({ Int($0) }), major < 25 else { return }
        root["version"] = .text("3.9")
        for service in root["services"]?.entries ?? [] {
            root["services"]?[service.key]?["healthcheck"]?["start_interval"] = nil
        }
    }

    /// Values without quotes stay as they are written.
    private static func value(_ event: YAMLEvents.Event, _ events: YAMLEvents) throws -> YAMLValue {
        if case .scalar(let text, let isPlain) = event.kind { return isPlain ? .number(text) : .text(text) }
        var parts: [YAMLValue] = []
        while let next = try events.part() { parts.append(try value(next, events)) }
        guard event.kind == .mapping else { return .list(parts) }
        return .mapping(
            stride(from: 1, to: parts.count, by: 2).map { .init(key: parts[$0 - 1].text ?? "", value: parts[$0]) }
        )
    }
}
