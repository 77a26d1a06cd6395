import Escaping

extension ServiceConversion {
    /// Builds the service's environment from its `env_file` entries in order, then from `environment`, which takes
    /// precedence.
    func environment(_ mapping: MappingCursor) {
        let given = mapping["environment"].map(given) ?? [:]
        var values: [String: String] = [:]
        for file in environmentFiles(mapping["env_file"]) {
            guard let text = stack.content(of: file.path, namedBy: file.cursor, isRequired: file.isRequired) else {
                continue
            }
            stack.read(
                environment: text,
                file: stack.resolvePath(file.path, at: file.cursor),
                isRaw: file.isRaw,
                into: &values
            ) {
                [stack] name in stack.variable(name, at: file.cursor) ?? given[name] ?? nil
            }
        }
        for (name, value) in given { values[name] = value }
        values = values.mapValues { value in
            stack.secrets.changing(value) { text in
                let actions = ByteSearch(for: "{{").ranges(in: text.utf8).count
                return stack.faults.spend(actions, of: .values, at: cursor.position) ? SwarmTemplate.literal(text) : ""
            }
        }
        if !values.isEmpty { output["environment"] = .texts(values) }
    }

    /// Parses the `environment` key. A nil value means that the variable must be left unset.
    private func given(_ cursor: Cursor) -> [String: String?] {
        noteLiteralQuotes(cursor)
        let pairs = cursor.pairs() ?? [:]
        let values = pairs.reduce(into: [:]) {
            $0.updateValue($1.value ?? stack.copy(of: $1.key, at: cursor), forKey: $1.key)
        }
        for name in values.keys.sorted() where values[name] == .some(nil) {
            let colon = name.firstIndex(of: ":").map { name[..<$0] }
            cursor.warn(
                colon.map { "`\($0)` has no value and is left out: in a list, use `\($0)=…`" }
                    ?? "`\(name)` has no value and is left out; Trivet never takes values from your shell's environment"
            )
        }
        return values
    }

    /// Notes entries such as `- TZ="Europe/Stockholm"`, where the quotes become part of the value.
    private func noteLiteralQuotes(_ cursor: Cursor) {
        for item in cursor.items {
            guard let text = item.node.text, let cut = text.firstIndex(of: "=") else { continue }
            let value = text[text.index(after: cut)...]
            guard value.count > 1, let quote = value.first, quote == value.last, "\"'".contains(quote) else { continue }
            item.note(
                "the quotes are part of the value of `\(text[..<cut])`, as in Compose: remove them if that is not intended"
            )
        }
    }

    private struct NamedFile {
        var path: String
        var isRequired = true
        var isRaw = false
        var cursor: Cursor
    }

    private func environmentFiles(_ cursor: Cursor?) -> [NamedFile] {
        oneOrMore(cursor, "a list of files").compactMap { item in
            guard item.isMapping else {
                return item.text("a path such as `app.env`").map { NamedFile(path: $0, cursor: item) }
            }
            guard let mapping = item.mapping("`{ path: app.env }`", known: ["path", "required", "format"]),
                let path = mapping.require("path", "add `path: app.env`")?.text("a path such as `app.env`")
            else { return nil }
            let isRaw = mapping["format"]?.choice(["raw"]) == "raw"
            return NamedFile(path: path, isRequired: mapping["required"]?.flag() ?? true, isRaw: isRaw, cursor: item)
        }
    }
}
