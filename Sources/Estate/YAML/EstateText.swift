import Escaping

/// Inserts entries into the text of an estate file, preserving its comments and formatting.
package enum EstateText {
    /// Returns the estate file with a stack added, or nil if the file's layout does not allow the insertion.
    package static func adding(_ spec: StackSpec, to text: String) -> String? {
        adding(value(of: spec), at: ["stacks", spec.name], to: text)
    }

    /// Returns the estate file with redirects under `edge.routes`, or nil if its layout does not allow the insertion.
    package static func adding(redirects: [String: RouteOptions], to text: String) -> String? {
        guard !redirects.isEmpty else { return text }
        var text = text
        if let edge = YAMLNode.read(text)?["edge"], edge.text == "acme" {
            guard let start = TextPositions.index(of: edge.position, in: text) else { return nil }
            let rest = String(text[start...])
            guard rest.hasBytePrefix("acme") else { return nil }
            text = String(text[..<start]) + "{ acme: {} }" + rest.trimmingBytePrefix("acme")
        }
        for (key, options) in redirects.sorted(by: { $0.key > $1.key }) {
            let entry = YAMLValue.inline(options.entry(target: ""))
            guard let extended = adding(entry, at: ["edge", "routes", key], to: text) else { return nil }
            text = extended
        }
        return text
    }

    /// Returns the estate file with a value inserted at a key path, or nil if the key already exists or cannot be
    /// inserted.
    package static func adding(_ value: YAMLValue, at path: [String], to text: String) -> String? {
        inserting(value, at: path, into: path.first == "database" ? expandingDatabase(in: text) : text)
    }

    /// Returns the estate file with an item at the start of a list, or nil if its layout does not allow the insertion.
    package static func adding(item: String, toListAt path: [String], in text: String) -> String? {
        func list(in text: String) -> YAMLNode? { path.reduce(YAMLNode.read(text)) { $0?[$1] } }
        guard let old = list(in: text) else { return adding(.texts([item]), at: path, to: text) }
        guard let start = TextPositions.index(of: old.position, in: text) else { return nil }
        let written = String(YAMLValue.texts([item]).flow.dropFirst().dropLast())
        var result = text
        if text[start] == "[" {
            result.insert(contentsOf: written + (old.items.isEmpty ? "" : ", "), at: text.index(after: start))
        } else {
            let end = text.contains("\r\n") ? "\r\n" : "\n"
            result.insert(
                contentsOf: "- \(written)\(end)" + String(repeating: " ", count: old.position.column - 1),
                at: start
            )
        }
        return list(in: result)?.items.map(\.text) == [item] + old.items.map(\.text) ? result : nil
    }

    /// Rewrites the short form `database: mariadb` as a mapping, so that keys can be added to it.
    private static func expandingDatabase(in text: String) -> String {
        guard let entry = YAMLNode.read(text)?.entries.first(where: { $0.key == "database" }),
            let engine = entry.value.text, DatabaseEngine(rawValue: engine) != nil,
            let start = TextPositions.index(of: entry.value.position, in: text)
        else { return text }
        var head = text[..<start]
        while head.last?.isWhitespace == true { head.removeLast() }
        let end = text.contains("\r\n") ? "\r\n" : "\n"
        let indentation = String(repeating: " ", count: entry.position.column + 1)
        return "\(head)\(end)\(indentation)engine: \(text[start...])"
    }

    private static func inserting(_ value: YAMLValue, at path: [String], into text: String) -> String? {
        guard let root = YAMLNode.read(text), root.position == root.entries.first?.position else { return nil }
        var parent = YAMLNode.Entry?.none
        var rest = path[...]
        while let next = (parent?.value ?? root).entries.first(where: { $0.key == rest.first }) {
            parent = next
            rest = rest.dropFirst()
        }
        guard !rest.isEmpty else { return nil }
        var new = YAMLValue.mapping([])
        new.set(Array(rest), to: value)
        let end = text.contains("\r\n") ? "\r\n" : "\n"
        func block(at column: Int) -> String {
            new.block.split(separator: "\n").map { String(repeating: " ", count: column - 1) + $0 + end }.joined()
        }
        var text = text.last?.isNewline == true ? text : text + end
        guard let parent else { return text + end + block(at: root.position.column) }
        if let brace = TextPositions.index(of: parent.value.position, in: text), text[brace] == "{" {
            text.insert(
                contentsOf: new.flow.dropFirst().dropLast(2) + (parent.value.entries.isEmpty ? " " : ","),
                at: text.index(after: brace)
            )
        } else {
            let next =
                TextPositions.index(of: Position(line: parent.position.line + 1, column: 1), in: text) ?? text.endIndex
            text.insert(
                contentsOf: block(at: parent.value.entries.first?.position.column ?? parent.position.column + 2),
                at: next
            )
        }
        let now = path.dropLast(rest.count).reduce(YAMLNode.read(text)) { $0?[$1] }
        return now?.entries.count == parent.value.entries.count + 1 ? text : nil
    }

    package static func lines(of spec: StackSpec) -> [String] {
        YAMLWriter.write(.mapping([.init(key: spec.name, value: value(of: spec))]), doublingDollars: false).split(
            separator: "\n"
        ).map(String.init)
    }

    private static func value(of spec: StackSpec) -> YAMLValue {
        var stack = YAMLValue.mapping([])
        // Write the Compose files as a list if `overrides` is set, so that a `compose.override.yaml` that appears later
        // is not merged automatically.
        stack["compose"] = spec.overrides.map { .texts([spec.compose] + $0) } ?? .text(spec.compose)
        stack["reads"] = spec.reads.map(YAMLValue.texts)
        stack["from"] = spec.from.map(YAMLValue.text)
        stack["published"] = spec.isPublished.map(YAMLValue.flag)
        for route in spec.routes { stack.set(["routes", route.key.description], to: route.entry) }
        for variable in spec.environment.sorted(by: { $0.name < $1.name }) {
            switch variable.value {
            case .text(let text): stack.set(["env", variable.name], to: .text(text))
            case .secret(let secret): stack.set(["env", variable.name], to: .secret(named: secret.name))
            }
        }
        for volume in spec.volumes { stack.set(["volumes", volume.name, "exclusive"], to: .flag(volume.exclusive)) }
        return stack
    }
}
