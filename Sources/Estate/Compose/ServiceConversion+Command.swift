extension ServiceConversion {
    /// Converts `command` and `entrypoint`. Strings need escaping, because `docker stack deploy` splits them into
    /// arguments differently from Compose.
    func invocation(_ mapping: MappingCursor) {
        for key in ["command", "entrypoint"] {
            guard let cursor = mapping[key], !cursor.isList, let text = output[key]?.text else { continue }
            guard CommandString.escapingHashes(in: stack.secrets.seal(text).reveal()) != nil else {
                cursor.fault(
                    "the command has an unclosed quote or ends with a backslash",
                    "close the quote, or use a list of arguments"
                )
                continue
            }
            // Escape each `#` that starts a word, also if it comes from a secret's value, because Docker would read it
            // as a comment.
            let escaped = CommandString.escapingHashes(in: text) { [secrets = stack.secrets] in
                $0.first == "#"
                    || !($0.first?.isASCII ?? true) && secrets.seal(String($0.prefix(12))).reveal().first == "#"
            }
            output[key] = escaped.map(YAMLValue.text)
        }
        clearEntryPoint(mapping["entrypoint"])
    }

    /// Emulates an empty `entrypoint` by using `command` as the entry point. Swarm would ignore the empty value and run
    /// the image's entry point.
    private func clearEntryPoint(_ cursor: Cursor?) {
        guard let cursor, let entryPoint = output["entrypoint"], Self.isBlank(entryPoint) else { return }
        output["entrypoint"] = nil
        guard let command = output["command"], !Self.isBlank(command) else {
            return cursor.fault("Swarm cannot clear the image's entry point", "set `entrypoint` to the command to run")
        }
        cursor.note("`command` is used as the entry point, because Swarm cannot clear the image's own")
        output["entrypoint"] = command
        output["command"] = nil
    }

    private static func isBlank(_ words: YAMLValue) -> Bool {
        if case .list(let items) = words { items.isEmpty } else { words.text?.allSatisfy(\.isWhitespace) ?? true }
    }
}

/// Escapes a Compose command that is given as a string instead of a list.
enum CommandString {
    /// Escapes each `#` at the start of a word, because Docker, unlike Compose, would treat it as a comment. Returns
    /// nil if a quote is unclosed or the string ends with a backslash.
    static func escapingHashes(
        in text: String,
        where isHash: (Substring.UnicodeScalarView) -> Bool = { $0.first == "#" }
    ) -> String? {
        var output = String.UnicodeScalarView()
        var quote: Unicode.Scalar?
        var isEscaped = false
        var isStart = true
        let scalars = text.unicodeScalars
        for index in scalars.indices {
            let scalar = scalars[index]
            let isBlank = quote == nil && !isEscaped && " \t\r\n".unicodeScalars.contains(scalar)
            if isStart, !isBlank, isHash(scalars[index...]) { output.append("\\") }
            output.append(scalar)
            isStart = isBlank
            if isEscaped {
                isEscaped = false
            } else if scalar == "\\", quote != "'" {
                isEscaped = true
            } else if scalar == quote {
                quote = nil
            } else if quote == nil, scalar == "\"" || scalar == "'" {
                quote = scalar
            }
        }
        return quote == nil && !isEscaped ? String(output) : nil
    }
}
