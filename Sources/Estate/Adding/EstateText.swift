/// Writes a stack into an estate file, and leaves all else as it stands.
package enum EstateText {
    /// Nil for a file whose form has no place for it.
    package static func adding(_ spec: StackSpec, to text: String) -> String? {
        guard let root = YAMLNode.read(text), root.position == root.entries.first?.position else { return nil }
        let end = text.contains("\r\n") ? "\r\n" : "\n"
        func block(at column: Int) -> String {
            lines(of: spec).map { String(repeating: " ", count: column - 1) + $0 + end }.joined()
        }
        var text = text.last?.isNewline == true ? text : text + end
        let margin = String(repeating: " ", count: root.position.column - 1)
        guard let stacks = root.entries.first(where: { $0.key == "stacks" }) else {
            return "\(text)\(end)\(margin)stacks:\(end)\(block(at: margin.count + 3))"
        }
        if let brace = TextPlaces.index(of: stacks.value.position, in: text), text[brace] == "{" {
            let entry =
                " \(YAMLWriter.scalar(spec.name)): \(value(of: spec).flow)\(stacks.value.entries.isEmpty ? " " : ",")"
            text.insert(contentsOf: entry, at: text.index(after: brace))
        } else {
            let next =
                TextPlaces.index(of: Position(line: stacks.position.line + 1, column: 1), in: text) ?? text.endIndex
            text.insert(
                contentsOf: block(at: stacks.value.entries.first?.position.column ?? margin.count + 3),
                at: next
            )
        }
        return YAMLNode.read(text)?["stacks"]?.entries.count == stacks.value.entries.count + 1 ? text : nil
    }

    package static func lines(of spec: StackSpec) -> [String] {
        YAMLWriter.write(.mapping([.init(key: spec.name, value: value(of: spec))]), doublingDollars: false).split(
            separator: "\n"
        ).map(String.init)
    }

    private static func value(of spec: StackSpec) -> YAMLValue {
        var stack = YAMLValue.mapping([])
        let more = spec.overrides ?? []
        stack["compose"] = more.isEmpty ? .text(spec.compose) : .texts([spec.compose] + more)
        for route in spec.routes { stack.set(["routes", route.hostName], to: .text("\(route.service):\(route.port)")) }
        for variable in spec.environment.sorted(by: { $0.name < $1.name }) {
            switch variable.value {
            case .text(let text): stack.set(["env", variable.name], to: .text(text))
            case .secret(let secret): stack.set(["env", variable.name], to: .number("!secret \(secret.name)"))
            }
        }
        for volume in spec.volumes { stack.set(["volumes", volume.name, "exclusive"], to: .flag(volume.exclusive)) }
        return stack
    }
}
